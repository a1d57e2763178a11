using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>Quorum authentication (M of N): tests every operation that needs approvals with every kind of invalid approval.</summary>
public sealed partial class QuorumTests
{
    private static readonly TimeSpan TenMinutes = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Operation_needs_enough_new_approvals_for_the_same_login_and_uses_them_up(bool isAdmins)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        foreach ((string name, (QuorumService service, bool isOfAdmins, Func<QuorumWorld, ValueTask<Outcome>> operation)) in GatedOperations.All)
        {
            if (isOfAdmins == isAdmins)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(name);
                await WalkAsync(world, service, isAdmins, operation);
            }
        }
    }

    private static async Task WalkAsync(QuorumWorld world, QuorumService service, bool isAdmins, Func<QuorumWorld, ValueTask<Outcome>> operation)
    {
        (TestInstance who, TestInstance other) = isAdmins ? (world.Admin, world.OtherAdmin) : (world.Alice, world.Bob);
        (string first, string second, string foreigner) = isAdmins ? ("admin", "admin2", "alice") : ("alice", "bob", "erin");
        ObjectHandle key = isAdmins ? ObjectHandle.None : world.Key;

        // Without an approval. The wait expires the approvals left by the previous operation's test.
        world.Hsm.BootClock.Uptime += TenMinutes;
        await RefusedAsync();

        // Too few approvals, one of them repeated, wrong signatures, and approvers who may not approve.
        ReadOnlyMemory<byte> token = world.Token(who, service, key);
        ApprovalSignature one = world.Signature(first, token),
            two = world.Signature(second, token);
        Assert.Equal(Refusals.TooFewApprovals, world.Show(who, token));
        Assert.Equal(Refusals.TooFewApprovals, world.Show(who, token, one));
        Assert.Equal(Refusals.TooFewApprovals, world.Show(who, token, two, two));
        Assert.Equal(Refusals.ApprovalWrong, world.Show(who, token, [.. Enumerable.Repeat(one, 17)]));
        Assert.Equal(Refusals.ApprovalWrong, world.Show(who, token, one, two with { Signature = one.Signature }));
        Assert.Equal(Refusals.ApprovalWrong, world.Show(who, token, one, two with { Signature = world.Signer(second).Sign(new byte[32]) }));
        Assert.Equal(Refusals.ApprovalWrong, world.Show(who, token, one, two with { Signature = ReadOnlyMemory<byte>.Empty }));
        Assert.Equal(Refusals.ApproverWrong, world.Show(who, token, one, world.Signature(foreigner, token)));
        Assert.Equal(Refusals.ApproverWrong, world.Show(who, token, one, two with { User = "nobody" }));
        Assert.Equal(Refusals.ApproverWrong, world.Show(who, token, one, two with { Role = Role.UnactivatedAdmin }));
        await RefusedAsync();

        // Another login's token, and a token that the HSM never generated.
        Assert.Equal(Refusals.QuorumTokenUnknown, world.Show(other, token, one, two));
        byte[] invented = token.ToArray();
        invented[^1] ^= 1;
        Assert.Equal(Refusals.QuorumTokenUnknown, world.Show(who, invented, world.Signature(first, invented), world.Signature(second, invented)));
        await RefusedAsync();

        // Expired: one token waited too long for its approvals, another for its operation. The boot clock decides, because nobody can set it.
        world.Hsm.Clock.Jump(TimeSpan.FromDays(1));
        world.Hsm.BootClock.Uptime += TenMinutes - TimeSpan.FromSeconds(1);
        Assert.Equal(Refusals.TooFewApprovals, world.Show(who, token, one));
        world.Hsm.BootClock.Uptime += TimeSpan.FromSeconds(1);
        Assert.Equal(Refusals.QuorumTokenUnknown, world.Show(who, token, one, two));
        await world.ApproveAsync(who, service, key, first, second);
        world.Hsm.BootClock.Uptime += TenMinutes;
        await RefusedAsync();

        // Approvals for another service.
        QuorumService[] others = isAdmins
            ? [QuorumService.User, QuorumService.Quorum, QuorumService.Cluster]
            : [QuorumService.KeyUsage, QuorumService.KeyManagement];
        foreach (QuorumService another in others.Where(one => one != service))
        {
            await world.ApproveAsync(who, another, key, first, second);
        }

        await RefusedAsync();

        // An approval no longer counts after its signer has registered another key.
        await world.ApproveAsync(who, service, key, first, second);
        await world.RegisterAsync(second, other, TestSigner.P256);
        await RefusedAsync();
        world.Hsm.BootClock.Uptime += TenMinutes;

        // Two valid approvals permit the operation once. Neither a second operation nor the same token is accepted after that.
        token = world.Token(who, service, key);
        Assert.Null(world.Show(who, token, world.Signature(first, token), world.Signature(second, token)));
        Assert.Equal(Outcome.Ok, await operation(world));
        await RefusedAsync();
        Assert.Equal(Refusals.QuorumTokenUnknown, world.Show(who, token, world.Signature(first, token), world.Signature(second, token)));
        await RefusedAsync();

        async Task RefusedAsync() => QuorumWorld.AssertNeedsApprovals((await operation(world)).Cause);
    }

    [Fact]
    public async Task Refused_operation_can_be_repeated_four_times_with_its_approval()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        await world.ApproveAsync(world.Admin, QuorumService.User, ObjectHandle.None, "admin", "admin2");
        Assert.Equal(Refusals.UserExists, await CreateAsync("alice"));
        Assert.Null(await CreateAsync("frank"));
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("grace"));

        // An approved unwrapping keeps its approval if the HSM refuses the template or the wrapped bytes.
        await world.ApproveAsync(world.Alice, QuorumService.KeyManagement, world.Key, "alice", "bob");
        Assert.Equal(
            Rv.TemplateInconsistent,
            (
                await world.Module.Keys.UnwrapAsync(
                    world.Alice.Caller,
                    world.Alice.ReadWrite,
                    world.Alice.NextCreation(),
                    TestCalls.AesKeyWrap,
                    world.Key,
                    world.Wrapped,
                    [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.Aes), AttributeType.Modulus.Is(Templates.Empty)],
                    TestHsm.Cancel
                )
            ).Rv
        );
        Assert.Equal(Rv.WrappedKeyInvalid, (await world.UnwrapAsync(new byte[40])).Rv);

        // The approval is also kept if the unwrapping asks for a token object in a read-only session. A correct unwrapping then uses it up.
        Assert.Equal(
            Rv.SessionReadOnly,
            (
                await world.Module.Keys.UnwrapAsync(
                    world.Alice.Caller,
                    world.Alice.ReadOnly,
                    world.Alice.NextCreation(),
                    TestCalls.AesKeyWrap,
                    world.Key,
                    world.Wrapped,
                    [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.Aes), AttributeType.Token.Is(true)],
                    TestHsm.Cancel
                )
            ).Rv
        );
        Assert.True((await world.UnwrapAsync(world.Wrapped)).IsOk);
        Assert.Equal(Refusals.QuorumNeeded, (await world.UnwrapAsync(world.Wrapped)).Cause);

        // An approved use of a key: a wrong parameter and four wrong data lengths use up the five attempts.
        await world.ApproveAsync(world.Alice, QuorumService.KeyUsage, world.Key, "alice", "bob");
        Assert.Equal(
            Rv.MechanismParamInvalid,
            world.Hsm.Perform(world.Alice, Use.Encrypt, TestCalls.AesCbcPad with { Iv = new byte[3] }, world.Key, QuorumWorld.Data).Rv
        );
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(Rv.DataLenRange, world.Hsm.Perform(world.Alice, Use.Encrypt, QuorumWorld.AesEcb, world.Key, [1]).Rv);
        }

        Assert.Equal(Refusals.QuorumNeeded, world.Hsm.Perform(world.Alice, Use.Encrypt, QuorumWorld.AesEcb, world.Key, QuorumWorld.Data).Cause);

        // A wrapping can need two approvals, one for the wrapping key and one for the wrapped key. If it is refused because of one key, the
        // other key's approval is not used up.
        ObjectHandle fixedKey = await world.Hsm.AesAsync(world.Alice, AttributeType.Extractable.Is(false));
        await world.ApproveAsync(world.Alice, QuorumService.KeyManagement, world.Key, "alice", "bob");
        Assert.Equal(Refusals.Unextractable, Wrap(world.Key, fixedKey));
        Assert.Equal(Refusals.QuorumNeeded, Wrap(world.Key, world.Key));
        Assert.Null(Wrap(world.FreeKey, world.Key));
        Assert.Equal(Refusals.QuorumNeeded, Wrap(world.FreeKey, world.Key));

        async Task<Cause?> CreateAsync(string name) =>
            (await world.Module.Users.CreateAsync(world.Admin.Caller, name, Role.CryptoUser, "password-1"u8.ToArray(), TestHsm.Cancel)).Cause;
        Cause? Wrap(ObjectHandle under, ObjectHandle key) =>
            world.Module.Keys.Wrap(world.Alice.Caller, world.Alice.ReadWrite, TestCalls.AesKeyWrap, under, key).Cause;
    }

    [Fact]
    public async Task Only_one_of_several_simultaneous_operations_can_use_an_approval()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        for (int round = 0; round < 20; round++)
        {
            await world.ApproveAsync(world.Alice, QuorumService.KeyUsage, world.Key, "alice", "bob");
            Outcome[] done = await Task.WhenAll(
                Enumerable
                    .Range(0, 8)
                    .Select(i =>
                        Task.Run(() =>
                            world.Hsm.Perform(world.Alice, Use.Encrypt, QuorumWorld.AesEcb, world.Key, i == 0 ? [1] : QuorumWorld.Data).WithoutValue()
                        )
                    )
            );

            // While the call with the wrong data used the approval, all other calls may have been refused. Then this later call gets it.
            Outcome later = world.Hsm.Perform(world.Alice, Use.Encrypt, QuorumWorld.AesEcb, world.Key, QuorumWorld.Data).WithoutValue();
            Assert.Single(done.Append(later), outcome => outcome.IsOk);
        }
    }

    [Fact]
    public async Task Quorum_that_cannot_be_reached_is_refused()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        Assert.Equal(Refusals.QuorumServiceValue, await SetAsync(QuorumService.User, 0));
        Assert.Equal(Refusals.QuorumServiceValue, await SetAsync(QuorumService.User, 9));
        Assert.Equal(Refusals.QuorumServiceWrong, await SetAsync(QuorumService.KeyUsage, 2));
        Assert.Equal(Refusals.TooFewApprovers, await SetAsync(QuorumService.Quorum, 4));
        Assert.Equal(Refusals.QuorumAboveItsGuard, await SetAsync(QuorumService.User, 2));
        Assert.Null(await SetAsync(QuorumService.Quorum, 3));
        Assert.Equal(Refusals.ApproverNeeded, (await world.Module.Users.DeleteAsync(world.Admin.Caller, "admin3", Role.Admin, TestHsm.Cancel)).Cause);
        Assert.Equal(
            Refusals.ApproverNeeded,
            (
                await world.Module.Users.ChangePasswordAsync(
                    world.Admin.Caller,
                    "admin3",
                    Role.Admin,
                    "password-1"u8.ToArray(),
                    KeyServices.Approvals,
                    TestHsm.Cancel
                )
            ).Cause
        );
        Assert.Equal(
            Outcome.Ok,
            await world.Module.Users.ChangePasswordAsync(world.Admin.Caller, "admin3", Role.Admin, "password-1"u8.ToArray(), TestHsm.Cancel)
        );
        Assert.True(world.Module.Users.List("").Users.Single(user => user.Name == "admin3").Approves);
        await world.Hsm.RestartAsync();
        Assert.Equal(3, world.Module.Quorum.Settings.Quorum);

        // The same applies to keys. From its creation on, a key always has at least as many users as it needs approvals.
        TestInstance alice = await world.Hsm.UserAsync("alice"),
            admin = await world.Hsm.AdminAsync();
        foreach (KeyTerms terms in (KeyTerms[])[new(["bob"], 3), new(["bob"], 0, 3), new([], 2), new(["bob"], 1), new(["bob"], 9)])
        {
            Assert.Equal(
                Refusals.QuorumValue,
                (
                    await world.Module.Keys.GenerateAsync(
                        alice.Caller,
                        alice.ReadWrite,
                        alice.NextCreation(),
                        TestCalls.AesKeyGen,
                        Templates.Aes(AttributeType.Token.Is(true)),
                        TestHsm.Cancel,
                        terms
                    )
                ).Cause
            );
        }

        Assert.Equal(Refusals.QuorumNeeded, (await world.Module.Keys.UnshareAsync(alice.Caller, world.Key, "dave", TestHsm.Cancel)).Cause);
        Assert.Equal(Outcome.Ok, await world.Module.Users.DeleteAsync(admin.Caller, "dave", Role.CryptoUser, TestHsm.Cancel));
        Assert.Equal(Refusals.QuorumNeedsUser, (await world.Module.Keys.UnshareAsync(alice.Caller, world.Key, "bob", TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.QuorumNeedsUser, (await world.Module.Users.DeleteAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Cancel)).Cause);
        Assert.Equal(Outcome.Ok, await world.Module.Users.DeleteAsync(admin.Caller, "carol", Role.CryptoUser, TestHsm.Cancel));

        async Task<Cause?> SetAsync(QuorumService service, int value) =>
            (await world.Module.Quorum.SetValueAsync(world.Admin.Caller, service, value, TestHsm.Cancel)).Cause;
    }

    [Fact]
    public async Task Key_with_approvals_is_not_copied_read_or_used_from_the_cache()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        Assert.Equal(
            Refusals.QuorumNeeded,
            world.Module.Crypto.Prepare(world.Alice.Caller, world.Alice.ReadWrite, Use.Sign, QuorumWorld.Cmac, world.Key).Cause
        );
        await world.ApproveAsync(world.Alice, QuorumService.KeyUsage, world.Key, "alice", "bob");
        Assert.False(world.Module.Crypto.Prepare(world.Alice.Caller, world.Alice.ReadWrite, Use.Sign, QuorumWorld.Cmac, world.Key).Value.Cacheable);
        Assert.True(world.Module.Crypto.Prepare(world.Alice.Caller, world.Alice.ReadWrite, Use.Sign, QuorumWorld.Cmac, world.FreeKey).Value.Cacheable);
        Assert.Equal(
            Refusals.QuorumKeyNotCopied,
            (await world.Module.Objects.CopyAsync(world.Alice.Caller, world.Alice.ReadWrite, world.Alice.NextCreation(), world.Key, [], TestHsm.Cancel)).Cause
        );
        Assert.True(
            (
                await world.Module.Objects.CopyAsync(world.Alice.Caller, world.Alice.ReadWrite, world.Alice.NextCreation(), world.FreeKey, [], TestHsm.Cancel)
            ).IsOk
        );
        Assert.Equal(Rv.AttributeSensitive, world.Hsm.Read(world.Alice, world.Key, AttributeType.Value).Rv);
        Assert.True(world.Hsm.Read(world.Alice, world.FreeKey, AttributeType.Value).IsOk);
        Assert.Equal(
            (2, 2),
            (world.Module.Keys.GetInfo(world.Bob.Caller, world.Key).Value.ManageQuorum, world.Module.Keys.GetInfo(world.Bob.Caller, world.Key).Value.UseQuorum)
        );
    }

    [Fact]
    public async Task Registering_a_key_needs_a_new_signature_by_it()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        var signer = new TestSigner(TestSigner.Rsa);
        Assert.Equal(Refusals.NotLoggedIn, world.Module.Quorum.BeginKeyRegistration(world.Hsm.Nobody().Caller).Cause);
        ReadOnlyMemory<byte> challenge = Begin();
        Assert.Equal(Refusals.ChallengeWrong, await RegisterAsync(world.Bob, signer.PublicKey, challenge, signer.Approve(challenge)));
        Assert.Equal(
            Refusals.ChallengeWrong,
            await RegisterAsync(world.Alice, new TestSigner(TestSigner.P256).PublicKey, challenge, signer.Approve(challenge))
        );
        Assert.Equal(Refusals.ChallengeWrong, await RegisterAsync(world.Alice, signer.PublicKey, challenge, signer.Approve(challenge)));
        challenge = Begin();
        world.Hsm.BootClock.Uptime += TenMinutes;
        Assert.Equal(Refusals.ChallengeWrong, await RegisterAsync(world.Alice, signer.PublicKey, challenge, signer.Approve(challenge)));
        challenge = Begin();
        Assert.Equal(Refusals.TokenKeyWrong, await RegisterAsync(world.Alice, signer.PublicKey[..^1], challenge, signer.Approve(challenge)));
        Assert.Equal(
            Refusals.TokenKeyWrong,
            await RegisterAsync(world.Alice, System.Security.Cryptography.RSA.Create(1024).ExportSubjectPublicKeyInfo(), challenge, signer.Approve(challenge))
        );
        Assert.Null(await RegisterAsync(world.Alice, signer.PublicKey, challenge, signer.Approve(challenge)));

        ReadOnlyMemory<byte> Begin() => world.Module.Quorum.BeginKeyRegistration(world.Alice.Caller).Value;
        async Task<Cause?> RegisterAsync(TestInstance who, byte[] key, ReadOnlyMemory<byte> given, byte[] signature) =>
            (await world.Module.Quorum.RegisterKeyAsync(who.Caller, key, given, signature, TestHsm.Cancel)).Cause;
    }
}
