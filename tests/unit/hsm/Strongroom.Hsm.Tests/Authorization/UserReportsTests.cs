using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;
using static Strongroom.Hsm.Tests.Cluster.TestHsm;

namespace Strongroom.Hsm.Tests.Authorization;

public sealed class UserReportsTests
{
    [Fact]
    public async Task Pages_have_exactly_the_keys_that_the_user_owns_or_shares()
    {
        await using TestHsm hsm = await StartAsync("alice", "bob", "carol");
        (TestInstance admin, TestInstance alice, TestInstance bob) = (await hsm.AdminAsync(), await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        ObjectHandle[] own = await Task.WhenAll(Enumerable.Range(0, 1024).Select(_ => GenerateAsync(hsm, alice)));
        ObjectHandle shared = await GenerateAsync(hsm, bob);
        await GenerateAsync(hsm, bob);
        Assert.Equal(Outcome.Ok, await hsm.Module.Keys.ShareAsync(bob.Caller, shared, "alice", Cancel));

        UserDetails first = hsm.Module.UserReports.Describe(admin.Caller, "alice", ObjectHandle.None).Value;
        UserDetails second = hsm.Module.UserReports.Describe(admin.Caller, "alice", first.Keys[^1].Handle).Value;

        UserKey[] keys = [.. first.Keys, .. second.Keys];
        Assert.Equal((true, false, 1024), (first.More, second.More, first.Owned));
        Assert.Equal(own.Append(shared).Order(), keys.Select(key => key.Handle));
        Assert.Equal([(shared, "bob")], keys.Where(key => key.OtherUsers == 1).Select(key => (key.Handle, key.Owner)));
        Assert.NotNull(first.LastLogin);
        Assert.Null(hsm.Module.UserReports.Describe(admin.Caller, "carol", ObjectHandle.None).Value.LastLogin);
        Assert.Equal(Refusals.RoleMayNot, hsm.Module.UserReports.Describe(bob.Caller, "alice", ObjectHandle.None).Cause);
    }

    [Theory]
    [InlineData("a", "1", "a", "2", true)]
    [InlineData("a", "1", "b", "1", true)]
    [InlineData("a", "1", "b", "2", false)]
    [InlineData("a", "1", "1", "a", false)]
    [InlineData("", "", "", "", false)]
    public async Task Namesakes_of_a_new_owner_have_the_same_label_or_id(string label, string id, string otherLabel, string otherId, bool isNamesake)
    {
        await using TestHsm hsm = await StartAsync("alice", "bob");
        (TestInstance admin, TestInstance alice, TestInstance bob) = (await hsm.AdminAsync(), await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        ObjectHandle key = await NamedAsync(alice, label, id);
        await NamedAsync(bob, otherLabel, otherId);

        Assert.Equal(isNamesake ? [key] : [], Describe("bob").Value.Namesakes.Select(one => one.Handle));
        Assert.All(["alice", "nobody"], heir => Assert.Equal(Refusals.NewOwnerUnknown, Describe(heir).Cause));

        Outcome<UserDetails> Describe(string heir) => hsm.Module.UserReports.Describe(admin.Caller, "alice", ObjectHandle.None, heir);

        async Task<ObjectHandle> NamedAsync(TestInstance owner, string name, string number) =>
            (await hsm.GenerateAesAsync(owner, AttributeType.Token.Is(true), AttributeType.Label.Is(name), AttributeType.Id.Is(number))).Value;
    }

    private static async Task<ObjectHandle> GenerateAsync(TestHsm hsm, TestInstance owner) =>
        (await hsm.GenerateAesAsync(owner, AttributeType.Token.Is(true))).Value;
}
