using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.Authentication;

/// <summary>A credential or login that has ended must never become valid again.</summary>
public sealed class CredentialsTests
{
    private static readonly byte[] Password = TestHsm.Bytes(TestHsm.UserPassword);

    [Fact]
    public async Task Ended_logins_stay_ended_when_the_users_deletion_fails_half_way()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance admin, TestInstance alice, TestInstance bob) = (await hsm.AdminAsync(), await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        UserId owner = hsm.Module.Parts.State.Users.Find(Role.CryptoUser, "bob")!.Id;
        Assert.True(hsm.Module.Parts.State.Objects.TryGet(key, out HsmObject? item));

        // Between the two commits of the deletion the user gets a key.
        HsmObject another = item with { Handle = new ObjectHandle(key.Value ^ 1), Owner = owner };
        hsm.Meanwhile = () =>
        {
            hsm.Meanwhile = () => hsm.WriteElsewhereAsync(Change.Put(ObjectRecord.PathOf(another.Handle), ObjectRecord.Write(another)));
            return Task.CompletedTask;
        };
        Assert.Equal(Refusals.UserOwnsKeys, (await hsm.Module.Users.DeleteAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Cancel)).Cause);
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Module.Logins.RenewTicket(bob.Caller).Rv);
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"bob:{TestHsm.UserPassword}"));
    }

    [Fact]
    public async Task C_SetPIN_does_not_undo_a_logout_in_another_thread()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        hsm.Meanwhile = () =>
        {
            Assert.Equal(Outcome.Ok, hsm.Module.Logins.Logout(alice.Caller));
            return Task.CompletedTask;
        };
        Assert.Equal(Outcome.Ok, await SetPinAsync(hsm, alice));
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.RenewTicket(alice.Caller).Cause);
    }

    [Fact]
    public async Task C_SetPIN_keeps_session_objects_and_login_only_of_its_own_instance()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance alice, TestInstance elsewhere) = (await hsm.UserAsync("alice"), await hsm.UserAsync("alice"));
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(false));
        Assert.Equal(Outcome.Ok, await SetPinAsync(hsm, alice));
        Assert.True(hsm.Module.Logins.RenewTicket(alice.Caller).IsOk);
        Assert.True(hsm.Read(alice, key, AttributeType.Class).IsOk);
        Assert.False(hsm.Module.Logins.RenewTicket(elsewhere.Caller).IsOk);
    }

    private static ValueTask<Outcome> SetPinAsync(TestHsm hsm, TestInstance who) =>
        hsm.Module.Logins.SetPinAsync(who.Caller, who.ReadWrite, Password, Password, TestHsm.Cancel);
}
