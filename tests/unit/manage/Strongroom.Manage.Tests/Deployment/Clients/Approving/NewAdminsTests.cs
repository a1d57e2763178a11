using Strongroom.Deployment.Clients.Approving;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clients.Approving;

public sealed class NewAdminsTests
{
    [Theory]
    [InlineData("alice", 1, null)]
    [InlineData("alice", 2, "Without alice, the cluster would have fewer than the 2 approvers that it needs.")]
    [InlineData("carl", 2, null)]
    [InlineData("shop", 1, "There is no admin shop.")]
    public async Task Admin_is_deletable_when_enough_approvers_remain(string name, int quorum, string? refusal)
    {
        await using var site = new ScriptedServingHsm();
        site.AddUser("alice", Role.Admin, approves: true);
        site.AddUser("bob", Role.Admin, approves: quorum > 1);
        site.AddUser("carl", Role.Admin);
        site.AddUser("shop", approves: true);
        site.Hsm.On((GetQuorumSettingsRequest _) => new GetQuorumSettingsReply(5, (ulong)quorum, 5, 0, 0));

        var failure = await Record.ExceptionAsync(() => NewAdmins.RequireDeletableAsync(site.Admin, name, TestContext.Current.CancellationToken));

        Assert.Equal(refusal, failure?.Message);
    }
}
