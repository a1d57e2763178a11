using Strongroom.Client;
using Strongroom.HsmHost.Consistency;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>When one HSM revokes access, all others refuse it, including one that was suspended meanwhile.</summary>
[Collection(typeof(ThreeHsms))]
[SystemTest(Needs.Processes)]
public sealed class RevocationTests(ThreeHsms hsms)
{
    private const int Signatures = 5;
    private const ulong PinIncorrect = 0xA0;
    private const ulong PinLocked = 0xA4;
    private static readonly TimeSpan AfterRevocation = TimeSpan.FromSeconds(1.1); // revocation-within is 1 s
    private static readonly WireAttribute[] Secret =
    [
        new(0x0, BitConverter.GetBytes(4UL), null),
        new(0x100, BitConverter.GetBytes(0x10UL), null),
        new(0x1, new byte[] { 1 }, null),
        new(0x108, new byte[] { 1 }, null),
        new(0x11, new byte[32], null),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task HSM_that_was_paused_during_a_deletion_does_not_sign_with_the_deleted_key()
    {
        var stopped = hsms.Cluster.Nodes[1];
        await using var user = await hsms.Cluster.UserAsync(hsms.Cluster.Nodes[0]);
        var (session, key) = await MakeKeyAsync(user);
        using var signing = await SigningConnection.OpenAsync(stopped, key);
        await hsms.Cluster.SuspendAsync(stopped);
        try
        {
            await session.DestroyObjectAsync(key, Cancel);
            await RealTime.PassAsync(AfterRevocation);
            await AskForSignaturesAsync(signing, key);
        }
        finally
        {
            stopped.Process!.Signal("CONT");
        }

        await AllRefusedAsync(signing);
    }

    [Fact]
    public async Task HSM_that_applies_no_changes_does_not_sign_with_a_deleted_key()
    {
        var held = hsms.Cluster.Nodes[1];
        await using var user = await hsms.Cluster.UserAsync(hsms.Cluster.Nodes[0]);
        var (session, key) = await MakeKeyAsync(user);
        using var signing = await SigningConnection.OpenAsync(held, key);
        using (await HeldThread.StopAsync(held.Process!.Id, "committer"))
        {
            await session.DestroyObjectAsync(key, Cancel);
            await RealTime.PassAsync(AfterRevocation);
            await AskForSignaturesAsync(signing, key);
            await AllRefusedAsync(signing);
        }

        await AskForSignaturesAsync(signing, key);
        await AllRefusedAsync(signing);
    }

    [Fact]
    public async Task Five_wrong_passwords_on_any_HSMs_lock_a_user_and_a_repeated_request_counts_once()
    {
        var cluster = hsms.Cluster;
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            await admin.CreateUserAsync("guessed", Role.CryptoUser, TestCluster.UserPassword, Cancel);
        }

        using var instance = new InstanceKeyPair();

        // The client lost each answer, and asked the next HSM with the same request.
        for (var request = 10UL; request < 14; request++)
        {
            foreach (var hsm in cluster.Nodes)
            {
                Assert.Equal(PinIncorrect, await LoginAsync(hsm, instance, request, $"guessed:wrong {request}"));
            }
        }

        Assert.Equal(0UL, await LoginAsync(cluster.Nodes[1], instance, 14, "guessed:userpassword"));
        for (var request = 20UL; request < 25; request++)
        {
            Assert.Equal(PinIncorrect, await LoginAsync(cluster.Nodes[(int)(request % 3)], instance, request, "guessed:wrong again"));
        }

        foreach (var hsm in cluster.Nodes)
        {
            Assert.Equal(PinLocked, await LoginAsync(hsm, instance, 30, "guessed:userpassword"));
        }
    }

    private static async Task<(HsmSession Session, ulong Key)> MakeKeyAsync(HsmClient user)
    {
        var session = await user.OpenSessionAsync(readWrite: true, Cancel);
        return (session, await session.CreateObjectAsync(Secret, Cancel));
    }

    private static async Task AskForSignaturesAsync(SigningConnection hsm, ulong key)
    {
        for (var i = 0; i < Signatures; i++)
        {
            await hsm.AskAsync(key);
        }
    }

    private static async Task AllRefusedAsync(SigningConnection hsm)
    {
        for (var i = 0; i < Signatures; i++)
        {
            Assert.NotEqual(0UL, await hsm.AnswerAsync());
        }
    }

    // Each request has its own connection from another address, because the HSM increasingly delays wrong passwords from one address.
    private static async Task<ulong> LoginAsync(TestCluster.Node hsm, InstanceKeyPair instance, ulong request, string pin)
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint, instance, TestHsm.RandomLoopback());
        Assert.Equal(0UL, (await raw.AttachAsync(instance.Sign(await raw.HelloAsync()))).Rv);
        var rv = await AskAsync<LoginRequest, LoginReply>(request, new((ulong)UserType.User, System.Text.Encoding.ASCII.GetBytes(pin)));
        if (rv == 0)
        {
            Assert.Equal(0UL, await AskAsync<LogoutRequest, LogoutReply>(99, new()));
        }

        return rv;

        Task<ulong> AskAsync<TRequest, TReply>(ulong id, TRequest message)
            where TRequest : IWireRequest<TRequest, TReply>
            where TReply : IWireFields<TReply> =>
            RawConnection.WhileBehindAsync(async () =>
            {
                await raw.SendAsync<TRequest, TReply>(id, message);
                return (await raw.ReceiveAsync()).Rv;
            });
    }
}
