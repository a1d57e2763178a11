using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Manage.Tests.Deployment.Health.Findings;

public sealed class FindingKindTests
{
    private const string OfHsms =
        "no-hsm hsm-sealed hsm-starting hsm-down hsm-silent hsm-failed hsm-not-set-up hsm-unaccepted hsm-without-store hsm-probe-failed "
        + "hsm-port-closed audit-log-full";

    private const string OfServers = "servers-down servers-silent too-slow";
    private const string OfKms = OfServers + " kms-failing endpoint-certificate-invalid";

    [Theory]
    [InlineData(Calls.Hsm, OfHsms)]
    [InlineData(Calls.Aws, OfKms + " clock-wrong endpoint-failing")]
    [InlineData(Calls.Vault, OfKms)]
    [InlineData(Calls.Kmip, OfKms)]
    [InlineData(Calls.Xks, OfServers + " clock-wrong xks-certificate-invalid")]
    public void Machine_is_unready_only_for_faults_that_stop_these_calls(Calls calls, string codes) =>
        AssertKinds($"not-running address-changed {codes}", kind => new FindingList([new(kind, "", "")]).FindObstacle(calls) is not null);

    [Fact]
    public void Only_findings_about_the_whole_cluster_count_once_for_all_machines()
    {
        const string Shared =
            "other-hsm-sealed other-hsm-failing users-near-limit kms-keys-unusable database-key-unusable key-store-failing kms-server-lagging "
            + "kms-server-without-machine store-forked store-refuses-writes etcd-member-down certificate-invalid backups-not-stored backup-lost "
            + "backup-incomplete backup-outranked backup-due older-backups-lost backups-deleted-early older-trusted-key shared-approval-key "
            + "share-sets-differ few-approvers old-cluster-keys-kept protections-undecided";
        AssertKinds(Shared, kind => new FindingList([new(kind, "", ""), new(kind, "", "") { Machine = "b" }]).AtLeast(Severity.Ok).Count() == 1);
    }

    private static void AssertKinds(string codes, Func<FindingKind, bool> isWanted) =>
        Assert.Equal(
            string.Join(' ', codes.Split(' ').Order(StringComparer.Ordinal)),
            string.Join(' ', FindingKind.All.Where(isWanted).Select(kind => kind.Code).Order(StringComparer.Ordinal))
        );
}
