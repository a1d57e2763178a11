using System.Security.Cryptography;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authentication;

/// <summary>Logins by password and signature.</summary>
public sealed class MultiFactorTests
{
    private static readonly byte[] Password = TestHsm.Bytes(TestHsm.UserPassword);
    private static readonly byte[] Pin = TestHsm.Bytes($"alice:{TestHsm.UserPassword}");

    [Theory]
    [InlineData(TestSigner.Rsa)]
    [InlineData(TestSigner.P256)]
    [InlineData(TestSigner.Ed)]
    public async Task User_with_a_second_factor_needs_password_and_signature(string kind)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        var signer = new TestSigner(kind);
        TestInstance alice = await hsm.UserAsync("alice"),
            elsewhere = await hsm.UserAsync("alice");
        Assert.Null(await TurnOnAsync(hsm, alice, signer));
        Assert.True(hsm.Module.Users.List("").Users.Single(user => user.Name == "alice").MultiFactor);
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.Logout(elsewhere.Caller).Cause);
        Assert.Equal(Outcome.Ok, hsm.Module.Logins.Logout(alice.Caller));

        await hsm.RestartAsync();
        Assert.Equal(Refusals.MfaNeeded, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
        Assert.Equal(Refusals.MfaNeeded, (await hsm.TryLoginAsync("alice:wrong-password")).Cause);
        TestInstance nobody = hsm.Nobody();
        Assert.Equal(Refusals.MfaNeeded, (await hsm.Module.Logins.SetPinAsync(nobody.Caller, nobody.ReadWrite, Pin, Pin, TestHsm.Cancel)).Cause);
        byte[] challenge = Begin(hsm, nobody);
        Assert.Null(await LoginAsync(hsm, nobody, Pin, challenge, signer.Sign(challenge)));
        Assert.Equal(Outcome.Ok, hsm.Module.Logins.Logout(nobody.Caller));

        // A reused challenge, another instance's challenge, a wrong signature, an expired challenge and a wrong password all get the same refusal.
        Assert.Equal(Refusals.PinWrong, await LoginAsync(hsm, nobody, Pin, challenge, signer.Sign(challenge)));
        challenge = Begin(hsm, hsm.Nobody());
        Assert.Equal(Refusals.PinWrong, await LoginAsync(hsm, nobody, Pin, challenge, signer.Sign(challenge)));
        challenge = Begin(hsm, nobody);
        Assert.Equal(Refusals.PinWrong, await LoginAsync(hsm, nobody, Pin, challenge, new TestSigner(kind).Sign(challenge)));
        challenge = Begin(hsm, nobody);
        hsm.BootClock.Uptime += TimeSpan.FromMinutes(10);
        Assert.Equal(Refusals.PinWrong, await LoginAsync(hsm, nobody, Pin, challenge, signer.Sign(challenge)));
        challenge = Begin(hsm, nobody);
        Assert.Equal(Refusals.PinWrong, await LoginAsync(hsm, nobody, "alice:wrong-password"u8.ToArray(), challenge, signer.Sign(challenge)));
        challenge = Begin(hsm, nobody);
        Assert.Equal(Refusals.UserLocked, await LoginAsync(hsm, nobody, Pin, challenge, signer.Sign(challenge)));
        challenge = hsm.Module.Logins.BeginMfaLogin(nobody.Caller, LoginType.User, "bob").Value.ToArray();
        Assert.Equal(Refusals.MfaOff, await LoginAsync(hsm, nobody, TestHsm.Bytes($"bob:{TestHsm.UserPassword}"), challenge, signer.Sign(challenge)));
    }

    [Fact]
    public async Task User_and_admins_can_change_the_second_factor_with_proof_of_the_key()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance alice, TestInstance bob, TestInstance admin) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"), await hsm.AdminAsync());
        var signer = new TestSigner(TestSigner.P256);
        Assert.Equal(Refusals.RoleMayNot, hsm.Module.Users.BeginMfaRegistration(bob.Caller, "alice", Role.CryptoUser).Cause);
        Assert.Equal(Refusals.RoleMayNot, (await hsm.Module.Users.ChangeMfaAsync(bob.Caller, "alice", Role.CryptoUser, Off, TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.NotLoggedIn, (await hsm.Module.Users.ChangeMfaAsync(hsm.Nobody().Caller, "alice", Role.CryptoUser, Off, TestHsm.Cancel)).Cause);
        byte[] challenge = hsm.Module.Users.BeginMfaRegistration(alice.Caller, "alice", Role.CryptoUser).Value.ToArray();
        Assert.Equal(
            Refusals.ChallengeWrong,
            await ChangeAsync(alice, new(signer.PublicKey, challenge, new TestSigner(TestSigner.P256).Sign(challenge), false, null))
        );
        Assert.Equal(Refusals.ChallengeWrong, await ChangeAsync(alice, new(signer.PublicKey, challenge, signer.Sign(challenge), false, null)));
        Assert.Null(await TurnOnAsync(hsm, alice, signer));
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangeMfaAsync(
                admin.Caller,
                "alice",
                Role.CryptoUser,
                Off with
                {
                    Password = TestHsm.Bytes("other-password"),
                },
                TestHsm.Cancel
            )
        );
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.Logout(alice.Caller).Cause);
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync("alice:other-password"));

        async Task<Cause?> ChangeAsync(TestInstance who, MfaChange change) =>
            (await hsm.Module.Users.ChangeMfaAsync(who.Caller, "alice", Role.CryptoUser, change, TestHsm.Cancel)).Cause;
    }

    [Fact]
    public async Task One_key_can_be_used_for_logins_and_approvals()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice"),
            admin = await hsm.AdminAsync();
        TestSigner first = new(TestSigner.P256),
            second = new(TestSigner.Ed);
        Assert.Null(await RegisterAsync(first));
        Assert.Equal(Refusals.TokenKeyDiffers, await TurnOnAsync(hsm, alice, second));
        Assert.Null(await TurnOnAsync(hsm, alice, first));
        Assert.Equal(Refusals.TokenKeyDiffers, await RegisterAsync(second));
        Assert.Null(await TurnOnAsync(hsm, alice, second, changeQuorum: true));
        Assert.Null(await RegisterAsync(second));
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, Password, KeyServices.MultiFactor, TestHsm.Cancel)
        );
        Assert.Equal((false, true), State());
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}"));
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, Password, KeyServices.Approvals, TestHsm.Cancel)
        );
        Assert.Equal((false, false), State());

        (bool MultiFactor, bool Approves) State() =>
            hsm.Module.Users.List("").Users.Where(user => user.Name == "alice").Select(user => (user.MultiFactor, user.Approves)).Single();
        async Task<Cause?> RegisterAsync(TestSigner signer)
        {
            ReadOnlyMemory<byte> challenge = hsm.Module.Quorum.BeginKeyRegistration(alice.Caller).Value;
            return (await hsm.Module.Quorum.RegisterKeyAsync(alice.Caller, signer.PublicKey, challenge, signer.Approve(challenge), TestHsm.Cancel)).Cause;
        }
    }

    private static MfaChange Off => new(null, default, default, false, null);

    [Fact]
    public async Task Signatures_for_logins_are_not_valid_as_approvals_and_vice_versa()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        TestSigner signer = world.Signer("admin2");
        ReadOnlyMemory<byte> registration = world.Module.Users.BeginMfaRegistration(world.OtherAdmin.Caller, "admin2", Role.Admin).Value;
        Assert.Equal(
            Outcome.Ok,
            await world.Module.Users.ChangeMfaAsync(
                world.OtherAdmin.Caller,
                "admin2",
                Role.Admin,
                new(signer.PublicKey, registration, signer.Sign(registration.ToArray()), false, null),
                TestHsm.Cancel
            )
        );
        await world.TurnOnAsync();
        ReadOnlyMemory<byte> token = world.Token(world.Admin, QuorumService.User, ObjectHandle.None);
        TestInstance nobody = world.Hsm.Nobody();
        ReadOnlyMemory<byte> challenge = world.Module.Logins.BeginMfaLogin(nobody.Caller, LoginType.SecurityOfficer, "admin2").Value;
        Assert.Equal(
            Refusals.ApprovalWrong,
            world.Show(world.Admin, token, world.Signature("admin", token), new("admin2", Role.Admin, signer.Sign(challenge.ToArray())))
        );
        byte[] pin = TestHsm.Bytes($"admin2:{TestHsm.AdminPassword}");
        Assert.Equal(
            Refusals.PinWrong,
            (
                await world.Module.Logins.LoginWithMfaAsync(
                    nobody.Caller,
                    LoginType.SecurityOfficer,
                    pin,
                    SHA256.HashData(token.Span),
                    signer.Approve(token),
                    TestHsm.Cancel
                )
            ).Cause
        );
    }

    private static byte[] Begin(TestHsm hsm, TestInstance who) => hsm.Module.Logins.BeginMfaLogin(who.Caller, LoginType.User, "ALICE").Value.ToArray();

    private static async Task<Cause?> LoginAsync(TestHsm hsm, TestInstance who, byte[] pin, byte[] challenge, byte[] signature) =>
        (await hsm.Module.Logins.LoginWithMfaAsync(who.Caller, LoginType.User, pin, challenge, signature, TestHsm.Cancel)).Cause;

    private static async Task<Cause?> TurnOnAsync(TestHsm hsm, TestInstance alice, TestSigner signer, bool changeQuorum = false)
    {
        byte[] challenge = hsm.Module.Users.BeginMfaRegistration(alice.Caller, "alice", Role.CryptoUser).Value.ToArray();
        return (
            await hsm.Module.Users.ChangeMfaAsync(
                alice.Caller,
                "alice",
                Role.CryptoUser,
                new(signer.PublicKey, challenge, signer.Sign(challenge), changeQuorum, null),
                TestHsm.Cancel
            )
        ).Cause;
    }
}
