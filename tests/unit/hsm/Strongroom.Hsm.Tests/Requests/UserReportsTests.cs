using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;
using static Strongroom.Hsm.Tests.Cluster.TestHsm;

namespace Strongroom.Hsm.Tests.Requests;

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

    private static async Task<ObjectHandle> GenerateAsync(TestHsm hsm, TestInstance owner) =>
        (await hsm.GenerateAesAsync(owner, AttributeType.Token.Is(true))).Value;
}
