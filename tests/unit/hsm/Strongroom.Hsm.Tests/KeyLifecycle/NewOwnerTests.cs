using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.KeyLifecycle;

/// <summary>An admin deletes a user, and another one gets the keys.</summary>
public sealed class NewOwnerTests
{
    private static readonly byte[] Data = "some data"u8.ToArray();
    private static readonly RawAttribute[] Stored = [AttributeType.Token.Is(true), AttributeType.Encrypt.Is(true), AttributeType.Decrypt.Is(true)];

    [Fact]
    public async Task New_owner_uses_and_deletes_the_keys_of_a_deleted_user()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob", "carol");
        (TestInstance alice, TestInstance bob, TestInstance carol) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"), await hsm.UserAsync("carol"));
        TestInstance admin = await hsm.AdminAsync();
        ObjectHandle key = await hsm.AesAsync(alice, Stored);
        foreach (string other in (string[])["bob", "carol"])
        {
            Assert.Equal(Outcome.Ok, await hsm.Module.Keys.ShareAsync(alice.Caller, key, other, TestHsm.Cancel));
        }

        byte[] encrypted = hsm.Perform(alice, Use.Encrypt, TestCalls.AesCbcPad, key, Data).Value;
        Assert.Equal(1, (await DeleteAsync(hsm, admin, "alice", "bob")).Value);
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Perform(alice, Use.Decrypt, TestCalls.AesCbcPad, key, encrypted).Rv);
        Assert.Equal(Data, hsm.Perform(carol, Use.Decrypt, TestCalls.AesCbcPad, key, encrypted).Value);
        Assert.Equal(("bob", "carol"), (Info().Owner, Assert.Single(Info().SharedWith)));
        await hsm.RestartAsync();
        bob = await hsm.UserAsync("bob");
        Assert.Equal([key], hsm.Find(bob));
        Assert.Equal(Data, hsm.Perform(bob, Use.Decrypt, TestCalls.AesCbcPad, key, encrypted).Value);
        Assert.True((await hsm.DestroyAsync(bob, key)).IsOk);
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.DeleteAsync((await hsm.AdminAsync()).Caller, "bob", Role.CryptoUser, TestHsm.Cancel));

        KeyInfo Info() => hsm.Module.Keys.GetInfo(bob.Caller, key).Value;
    }

    [Fact]
    public async Task Handover_works_with_more_keys_than_fit_in_one_transaction()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance alice = await hsm.UserAsync("alice");
        await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => hsm.AesAsync(alice, Stored).AsTask()));
        Assert.Equal(300, (await DeleteAsync(hsm, await hsm.AdminAsync(), "alice", "bob")).Value);
        Assert.Equal(
            Refusals.UserOwnsKeys,
            (await hsm.Module.Users.DeleteAsync((await hsm.AdminAsync()).Caller, "bob", Role.CryptoUser, TestHsm.Cancel)).Cause
        );
        Assert.False((await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).IsOk);
    }

    [Fact]
    public async Task Only_an_admin_hands_over_keys_and_only_to_another_crypto_user()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance alice, TestInstance bob, TestInstance admin) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"), await hsm.AdminAsync());
        ObjectHandle key = await hsm.AesAsync(alice, Stored);
        Assert.Equal(Refusals.RoleMayNot, (await DeleteAsync(hsm, bob, "alice", "bob")).Cause);
        Assert.Equal(Refusals.NewOwnerUnknown, (await DeleteAsync(hsm, admin, "alice", "alice")).Cause);
        Assert.Equal(Refusals.NewOwnerUnknown, (await DeleteAsync(hsm, admin, "alice", "admin")).Cause);
        Assert.Equal(Refusals.UserUnknown, (await DeleteAsync(hsm, admin, "admin", "bob")).Cause);
        Assert.Equal([key], hsm.Find(alice));
    }

    [Fact]
    public async Task Keys_stay_with_their_user_when_the_new_owner_is_deleted_at_the_same_time()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        ObjectHandle key = await hsm.AesAsync(await hsm.UserAsync("alice"), Stored);
        TestInstance admin = await hsm.AdminAsync();
        string heir = hsm.Module.Parts.State.Users.Find(Role.CryptoUser, "bob")!.Path;
        hsm.Meanwhile = () => hsm.WriteElsewhereAsync(Change.Delete(heir));

        Assert.Equal(Refusals.NewOwnerUnknown, (await DeleteAsync(hsm, admin, "alice", "bob")).Cause);
        Assert.Equal([key], hsm.Find(await hsm.UserAsync("alice")));
    }

    private static ValueTask<Outcome<int>> DeleteAsync(TestHsm hsm, TestInstance who, string name, string newOwner) =>
        hsm.Module.Users.DeleteAsync(who.Caller, name, newOwner, TestHsm.Cancel);
}
