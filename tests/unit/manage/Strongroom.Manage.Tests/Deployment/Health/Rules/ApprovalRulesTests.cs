using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ApprovalRulesTests
{
    [Fact]
    public void Reports_of_all_hsms_of_a_cluster_make_one_finding()
    {
        var status = Found.With(Reporting("c", null, "bob", "carol"), Reporting("c", ["approve-rights"], "bob", "alice"), Reporting("k", []));

        Found.AssertAre(
            ApprovalRules.Find(status),
            "shared-approval-key [c] these users of c have an approval key that another user has too: alice, bob, carol",
            "protections-undecided [c] c lacks protections that its admins have neither accepted nor declined: approve-rights > strongroom cluster protect --dir /d --cluster c"
        );
    }

    [Theory]
    [InlineData(RootsOfTrust.Tpm, HsmRunState.Active, 1)]
    [InlineData(RootsOfTrust.InFile, HsmRunState.Active, 0)]
    [InlineData(RootsOfTrust.Tpm, HsmRunState.Initialized, 0)]
    public void Only_an_active_production_cluster_must_decide_its_protections(string root, HsmRunState state, int findings) =>
        Assert.Equal(findings, ApprovalRules.Find(Found.With(Reporting("c", ["approve-rights"]) with { RootOfTrust = root, State = state })).Count());

    private static HsmStatus Reporting(string cluster, string[]? undecided, params string[] sharing) =>
        Found.Hsm with
        {
            Cluster = cluster,
            Report = new()
            {
                Module = new() { Approvals = new(2, 3, true, sharing), UndecidedProtections = undecided },
            },
        };
}
