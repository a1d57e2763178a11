using System.Text;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Consistency;

/// <summary>
/// A client repeats a request at another HSM when its answer does not come. The first HSM has carried it out, or will do so later. The request must take effect
/// only once.
/// </summary>
[Collection(typeof(ThreeHsms))]
[SystemTest(Needs.Processes)]
public sealed class RepeatedRequestTests(ThreeHsms hsms)
{
    private const ulong Id = 0x102;
    private const ulong Label = 0x3;
    private const ulong PinIncorrect = 0xA0;
    private const ulong PinLocked = 0xA4;
    private static readonly WireAttribute Token = new(0x1, new byte[] { 1 }, null);
    private static readonly WireAttribute[] Secret =
    [
        new(0x0, BitConverter.GetBytes(4UL), null),
        new(0x100, BitConverter.GetBytes(0x10UL), null),
        Token,
        new(0x11, new byte[32], null),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Key_is_created_once_when_the_reply_was_lost()
    {
        await using var other = await hsms.Cluster.UserAsync(hsms.Cluster.Nodes[0]);
        var session = await other.OpenSessionAsync(readWrite: true, Cancel);

        var created = await AfterLossAsync(one => one.CreateObjectAsync([.. Secret, Named("created")], Cancel));
        Assert.Equal([created], await session.FindAsync([Named("created")], Cancel));

        var aes = new WireMechanism(0x1080, 0, null, null, null, null, null, null, null);
        var generated = await AfterLossAsync(one =>
            one.GenerateKeyAsync(aes, [Token, new(0x161, BitConverter.GetBytes(32UL), null), Named("generated")], Cancel)
        );
        Assert.Equal([generated], await session.FindAsync([Named("generated")], Cancel));

        var ec = new WireMechanism(0x1040, 0, null, null, null, null, null, null, null);
        var curve = new WireAttribute(0x180, Convert.FromHexString("06082A8648CE3D030107"), null); // P-256
        var pair = await AfterLossAsync(one => one.GenerateKeyPairAsync(ec, [curve, Token, Named("pair")], [Token, Named("pair")], Cancel));
        Assert.Equal([.. new[] { pair.PublicHandle, pair.PrivateHandle }.Order()], await session.FindAsync([Named("pair")], Cancel));
    }

    [Fact]
    public async Task Destruction_succeeds_when_the_reply_was_lost()
    {
        await using var other = await hsms.Cluster.UserAsync(hsms.Cluster.Nodes[0]);
        var session = await other.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.CreateObjectAsync([.. Secret, Named("destroyed")], Cancel);
        await AfterLossAsync(async one =>
        {
            await one.DestroyObjectAsync(key, Cancel);
            return key;
        });
        Assert.Empty(await session.FindAsync([Named("destroyed")], Cancel));
    }

    [Fact]
    public async Task Change_with_a_lost_reply_does_not_undo_a_later_change()
    {
        await using var other = await hsms.Cluster.UserAsync(hsms.Cluster.Nodes[0]);
        var session = await other.OpenSessionAsync(readWrite: true, Cancel);

        // The HSM may refuse the change because it is behind. The test can't see that in the lost reply, so it checks the key and tries again.
        var (key, isChanged) = (0UL, false);
        for (var tries = 0; !isChanged; tries++)
        {
            Assert.True(tries < 10, "the HSM never made the change");
            key = await session.CreateObjectAsync(Secret, Cancel);
            await AfterLossAsync(
                async one =>
                {
                    await one.SetAttributesAsync(key, [Value(1)], Cancel);
                    return key;
                },
                async () =>
                {
                    isChanged = (await session.FindAsync([Value(1)], Cancel)).Contains(key);
                    await session.SetAttributesAsync(key, [Value(2)], Cancel);
                }
            );
        }

        Assert.Equal(new byte[] { 2 }, await ReadAsync(session, key));
    }

    [Fact]
    public async Task Change_that_a_resumed_HSM_receives_late_does_not_undo_a_later_change()
    {
        var (stopped, other) = (hsms.Cluster.Nodes[1], hsms.Cluster.Nodes[2]);
        await using var first = await hsms.Cluster.UserAsync(stopped, other);
        await using var second = await hsms.Cluster.UserAsync(other);
        var (one, two) = (await first.OpenSessionAsync(readWrite: true, Cancel), await second.OpenSessionAsync(readWrite: true, Cancel));
        var key = await two.CreateObjectAsync(Secret, Cancel);
        await one.GetAttributesAsync(key, [Id], Cancel);

        await hsms.Cluster.SuspendAsync(stopped);
        try
        {
            await one.SetAttributesAsync(key, [Value(1)], Cancel);
            await two.SetAttributesAsync(key, [Value(2)], Cancel);
        }
        finally
        {
            stopped.Process!.Signal("CONT");
        }

        // Once the HSM answers a new client and writes for it, it has processed the requests that were waiting.
        await using var third = await hsms.Cluster.UserAsync(stopped);
        var three = await third.OpenSessionAsync(readWrite: true, Cancel);
        await three.DestroyObjectAsync(await three.CreateObjectAsync(Secret, Cancel), Cancel);
        Assert.Equal(new byte[] { 2 }, await ReadAsync(three, key));
    }

    [Fact]
    public async Task Wrong_password_counts_once_when_the_reply_was_lost()
    {
        await using var admin = await hsms.Cluster.AdminAsync(hsms.Cluster.Nodes[0]);
        await admin.CreateUserAsync("unheard", Role.CryptoUser, TestCluster.UserPassword, Cancel);
        for (var guess = 1; guess <= 5; guess++)
        {
            Assert.False(await IsLockedAsync());
            var wrong = await Assert.ThrowsAsync<HsmRefusedException>(() =>
                AfterLossAsync(
                    others => Task.FromResult(hsms.Cluster.Client(others)),
                    client => client.LoginAsync(UserType.User, "unheard", "a wrong password"u8.ToArray(), Cancel),
                    lost: guess % 3
                )
            );
            Assert.True(wrong.Rv == PinIncorrect || (guess == 5 && wrong.Rv == PinLocked), wrong.Message);
        }

        Assert.True(await IsLockedAsync());

        async Task<bool> IsLockedAsync() => (await admin.ListUsersAsync(Cancel)).Single(user => user.Name == "unheard").Locked;
    }

    private async Task<T> AfterLossAsync<T>(Func<HsmSession, Task<T>> request, Func<Task>? meanwhile = null)
    {
        T? answer = default;
        HsmSession? session = null;
        await AfterLossAsync(
            async nodes =>
            {
                var client = await hsms.Cluster.UserAsync(nodes);
                session = await client.OpenSessionAsync(readWrite: true, Cancel);
                return client;
            },
            async _ => answer = await request(session!),
            lost: 1,
            meanwhile
        );
        return answer!;
    }

    // Makes a request of which one HSM loses the answer, so that the client repeats it at another one.
    private async Task AfterLossAsync(Func<TestCluster.Node[], Task<HsmClient>> connect, Func<HsmClient, Task> request, int lost, Func<Task>? meanwhile = null)
    {
        var (first, second) = (hsms.Cluster.Nodes[lost], hsms.Cluster.Nodes[(lost + 1) % 3]);
        hsms.Cluster.KeepsSilentConnections = true;

        // Each request uses its own address, because an HSM increasingly delays its answers to an address that sends wrong passwords.
        await using var path = new NetworkPath(first.EndPoint, TestHsm.RandomLoopback());
        await using var other = new NetworkPath(second.EndPoint, TestHsm.RandomLoopback());
        await using var client = await connect([new(first.Hsm, first.State, path.EndPoint, []), new(second.Hsm, second.State, other.EndPoint, [])]);
        await client.EchoAsync(default, Cancel);
        while (client.Home != first.Hsm)
        {
            // On a busy machine it may not have answered in time at first.
            client.LeaveHome();
            await client.EchoAsync(default, Cancel);
        }

        path.LoseAnswers(alsoOnNewConnections: false);
        var asked = request(client);
        await path.Lost.WaitAsync(TimeSpan.FromMinutes(1), Cancel);
        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        await path.CloseAsync();
        await asked;
        Assert.Equal(second.Hsm, client.Home);
    }

    private static async Task<byte[]> ReadAsync(HsmSession session, ulong key) =>
        (await session.GetAttributesAsync(key, [Id], Cancel)).Single().Value!.Value.ToArray();

    private static WireAttribute Value(byte value) => new(Id, new[] { value }, null);

    private static WireAttribute Named(string label) => new(Label, Encoding.ASCII.GetBytes(label), null);
}
