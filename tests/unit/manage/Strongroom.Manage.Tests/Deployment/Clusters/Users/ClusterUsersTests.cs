using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Users;

public sealed class ClusterUsersTests
{
    [Fact]
    public async Task Users_are_listed_and_changed_with_their_roles()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        site.Users.Add(new("a", (ulong)Role.UnactivatedAdmin, true, false, false));
        site.Users.Add(new("b", (ulong)Role.ApplianceUser, false, true, true));
        site.Note((CreateUserRequest asked) => $"create {asked.Name} {(Role)asked.Role} {asked.Password.Length}", new CreateUserReply());
        site.Note((ChangePasswordRequest asked) => $"change {asked.Name} {(Role)asked.Role} {asked.Password.Length}", new ChangePasswordReply());
        site.Note((DeleteUserRequest asked) => $"delete {asked.Name} {(Role)asked.Role}", new DeleteUserReply());
        site.Note((DeleteKeyOwnerRequest asked) => $"delete {asked.Name} for {asked.NewOwner}", new DeleteKeyOwnerReply(3));
        await using var users = new ClusterUsers(site.Connect());

        await users.CreateAsync("c", Role.Auditor, new byte[8], cancel);
        await users.ChangePasswordAsync("d", Role.Admin, new byte[9], cancel);
        await users.DeleteAsync("e", Role.Auditor, cancel);

        Assert.Equal(3L, await users.DeleteAsync("f", "g", cancel));
        Assert.Equal("create c Auditor 8; change d Admin 9; delete e Auditor; delete f for g", site.Calls);
        UserDescription[] listed = [new("a", "unactivated-admin", true), new("b", "internal(APPLIANCE_USER)", false)];
        Assert.Equal(listed, await users.ListAsync(cancel));
        Assert.Equal(QuorumService.User, users.Approvals.Service);
    }

    [Fact]
    public void Each_offered_role_is_parsed_and_others_are_refused()
    {
        Assert.All(RoleName.All, name => Assert.Equal(name, RoleName.Of(RoleName.Parse(name))));
        Assert.EndsWith("the roles are admin, crypto-user, auditor.", Assert.Throws<RefusalException>(() => RoleName.Parse("Admin")).Message);
    }

    [Fact]
    public async Task Conflict_names_the_new_owner_and_hides_control_characters()
    {
        await using var site = new ScriptedServingHsm();
        WireUserKey[] keys = [new(1, "a\nb"u8.ToArray(), "bob", 0)];
        var reply = new DescribeUserReply(0, 0, 0, [], false, keys);
        site.Note((DescribeUserRequest asked) => $"{asked.Name} {asked.After} {asked.NewOwner}", reply);
        await using var users = new ClusterUsers(site.Connect());

        var conflict = await users.FindConflictAsync("bob", "carl", TestContext.Current.CancellationToken);

        Assert.Equal("bob 0 carl", site.Calls);
        Assert.Matches(@"^carl can use .*: 0x0000000000000001 'a\?b'\.$", conflict);
    }
}
