using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ApprovalRulesTests
{
    [Fact]
    public void Reports_of_all_hsms_of_a_cluster_make_one_finding()
    {
        var status = Found.With(Reporting("c", null, "bob", "carol"), Reporting("c", false, "bob", "alice"), Reporting("k", null));

        Found.AssertAre(
            ApprovalRules.Find(status),
            "shared-approval-key [c] these users of c have an approval key that another user has too: alice, bob, carol",
            "unnamed-approvals [c] c accepts quorum tokens that don't name their act, so a requester can use them for another change"
        );
    }

    private static HsmStatus Reporting(string cluster, bool? areNamed, params string[] sharing) =>
        Found.Hsm with
        {
            Cluster = cluster,
            Report = new() { Module = new() { Approvals = new(2, 3, areNamed, sharing) } },
        };
}
