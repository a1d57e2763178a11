using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Manage.Tests.Deployment.Health.Findings;

public sealed class FindingListTests
{
    [Fact]
    public void Faults_come_first_and_a_shared_one_counts_once()
    {
        var shared = new Finding(FindingKind.BackupLost, "shared", "");
        var own = new Finding(FindingKind.JobFailed, "own", "");
        var findings = new FindingList([
            new(FindingKind.RootInFile, "note", ""),
            new(FindingKind.JobOpen, "warning", ""),
            shared with
            {
                Subject = "repeated",
                Machine = "b",
            },
            own with
            {
                Subject = "other",
                Machine = "b",
            },
            shared,
            shared with
            {
                Subject = "second",
            },
            own,
            own,
        ]);

        Assert.Equal("own shared second other warning", string.Join(' ', findings.AtLeast(Severity.Warning).Select(finding => finding.Subject)));
        Assert.Equal(own, Assert.Single(findings.OfKinds(FindingKind.JobFailed)));
        Assert.Equal((true, false), (findings.HasFault, new FindingList([new(FindingKind.JobOpen, "", "")]).HasFault));
    }

    [Fact]
    public void Symptom_is_a_hidden_fault_of_this_machine()
    {
        var findings = new FindingList([
            new(FindingKind.NoMajority, "cause", ""),
            new(FindingKind.KmsFailing, "fault", ""),
            new(FindingKind.BackupDue, "warning", ""),
            new(FindingKind.MachineUnreachable, "other", "") { Machine = "b" },
        ]);

        Assert.Equal("fault", string.Join(' ', "cause fault warning other".Split(' ').Where(findings.IsSymptom)));
        Assert.Equal("cause", findings.FindObstacle(Calls.Vault)?.Subject);
        Assert.Null(findings.FindObstacle(Calls.Xks));
    }

    [Theory]
    [InlineData("address-changed", "not-running hsm-sealed servers-down other-hsm-sealed", "machine")]
    [InlineData("address-changed", "machine-unreachable", "deployment")]
    [InlineData("restored-elsewhere", "hsm-sealed other-hsm-sealed no-majority backup-outranked", "deployment")]
    [InlineData("command-unfinished", "procedure-unfinished hsm-unaccepted no-majority hsm-down", "machine")]
    [InlineData("no-supervisor", "hsm-down servers-down etcd-member-down", "machine")]
    [InlineData("not-running", "other-hsm-failing no-majority member-silent", "machine")]
    [InlineData("folder-read-only", "audit-log-full backups-not-stored check-failed hsm-down", "machine")]
    [InlineData("clock-wrong", "endpoint-certificate-invalid certificate-invalid no-leader member-cut-off", "machine")]
    [InlineData("store-forked", "hsm-unaccepted machine-unreachable no-majority member-damaged", "deployment")]
    [InlineData("machine-key-damaged", "no-leader member-silent", "deployment")]
    [InlineData("machine-key-damaged", "machine-silent hsm-without-store", "machine")]
    [InlineData("no-majority", "machine-unreachable machine-leaving hsm-silent hsm-starting", "deployment")]
    [InlineData("no-majority", "hsm-sealed stored-passphrase-failing endpoint-failing", "machine")]
    [InlineData("link-cut", "member-cut-off no-leader hsm-without-store", "deployment")]
    [InlineData("member-damaged", "hsm-without-store hsm-probe-failed kms-keys-unusable", "machine")]
    [InlineData("disk-slow", "too-slow servers-silent member-silent no-majority", "machine")]
    [InlineData("link-slow", "no-leader member-cut-off one-link-slow", "deployment")]
    [InlineData("one-link-slow", "member-silent machine-silent", "machine")]
    [InlineData("one-link-slow", "no-leader hsm-without-store", "deployment")]
    [InlineData("receiver-failing", "trail-job-failing", "subject")]
    [InlineData("hsm-sealed", "member-silent member-damaged machine-failing", "machine")]
    [InlineData("hsm-sealed", "external-key-failing", "subject")]
    [InlineData("fips-module-failing", "hsm-down hsm-starting", "subject")]
    [InlineData("other-hsm-sealed", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    [InlineData("certificate-invalid", "hsm-probe-failed", "machine")]
    [InlineData("servers-silent", "endpoint-failing machine-silent kms-failing", "machine")]
    [InlineData("kms-failing", "server-failing key-store-failing background-work-failing setting-pending backup-due", "machine")]
    [InlineData("endpoint-failing", "server-failing", "machine")]
    [InlineData("key-file-missing", "setting-pending trail-job-failing check-failed backup-incomplete", "machine")]
    [InlineData("machine-port-closed", "member-silent member-cut-off hsm-without-store", "machine")]
    [InlineData("kms-server-without-machine", "kms-server-lagging", "subject")]
    [InlineData("backups-not-stored", "backup-lost older-backups-lost", "subject")]
    [InlineData("address-changed", "no-majority hsm-silent hsm-failed hsm-port-closed other-hsm-failing", "machine")]
    [InlineData("machine-removed", "not-running no-majority hsm-sealed hsm-port-closed other-hsm-sealed servers-down", "machine")]
    [InlineData("restored-elsewhere", "machine-unreachable store-may-be-old", "deployment")]
    [InlineData("command-unfinished", "hsm-needs-restart machine-key-damaged other-hsm-failing other-hsm-sealed", "machine")]
    [InlineData("not-running", "hsm-down servers-down servers-silent etcd-member-down no-leader endpoint-failing hsm-starting", "machine")]
    [InlineData("disk-full", "disk-nearly-full audit-log-skipping backups-not-stored etcd-member-down servers-down", "machine")]
    [InlineData("clock-wrong", "xks-certificate-invalid hsm-without-store", "machine")]
    [InlineData("store-forked", "no-leader backup-outranked store-may-be-old hsm-without-store", "deployment")]
    [InlineData("no-leader", "member-cut-off hsm-silent hsm-without-store", "deployment")]
    [InlineData("member-silent", "hsm-without-store", "machine")]
    [InlineData("member-cut-off", "hsm-without-store", "machine")]
    [InlineData("disk-slow", "hsm-silent endpoint-failing machine-silent hsm-starting", "machine")]
    [InlineData("disk-slow", "no-leader member-cut-off hsm-without-store", "deployment")]
    [InlineData("link-slow", "too-slow hsm-silent", "machine")]
    [InlineData("one-link-slow", "member-cut-off", "deployment")]
    [InlineData("external-key-failing", "hsm-down hsm-starting", "subject")]
    [InlineData("servers-down", "endpoint-failing machine-silent kms-failing server-failing", "machine")]
    [InlineData("kms-failing", "trail-job-failing backup-incomplete", "machine")]
    [InlineData("hsm-starting", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-down", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-silent", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-failed", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-unaccepted", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-without-store", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-probe-failed", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("audit-log-full", "kms-failing machine-failing backup-due", "machine")]
    [InlineData("hsm-sealed", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    [InlineData("hsm-down", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    [InlineData("other-hsm-failing", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    [InlineData("machine-unreachable", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    [InlineData("not-running", "old-cluster-keys-kept kms-server-lagging", "deployment")]
    public void Cause_hides_its_symptoms_only_as_far_as_it_reaches(string code, string symptoms, string reach)
    {
        var cause = new Finding(FindingKind.Find(code)!, "one", "");
        foreach (var symptom in symptoms.Split(' ').Select(other => new Finding(FindingKind.Find(other)!, "one", "")))
        {
            var ofOtherPart = symptom with { Subject = "two" };

            Assert.Equal(
                (symptom.Kind.Code, true, reach != "subject", reach == "deployment"),
                (symptom.Kind.Code, Hides(symptom), Hides(ofOtherPart), Hides(ofOtherPart with { Machine = "b" }))
            );
        }

        bool Hides(Finding finding) => !new FindingList([cause, finding]).AtLeast(Severity.Ok).Contains(finding);
    }

    [Fact]
    public void Obstacle_is_the_first_cause_of_a_chain_and_never_a_fault_of_another_machine()
    {
        var failing = new Finding(FindingKind.KmsFailing, "symptom", "");
        var chain = new FindingList([failing, new(FindingKind.FipsModuleFailing, "hsm", "cause"), new(FindingKind.HsmDown, "hsm", "symptom")]);

        Assert.Equal("cause", chain.FindObstacle(Calls.Aws)?.Text);
        Assert.Null(new FindingList([failing with { Machine = "b" }]).FindObstacle(Calls.All));
    }

    [Fact]
    public void Only_the_most_severe_kind_of_each_origin_is_listed()
    {
        var findings = new FindingList([
            new(FindingKind.JobOpen, "hidden", "") { Origin = "one" },
            new(FindingKind.JobFailed, "first", "") { Origin = "one" },
            new(FindingKind.JobFailed, "second", "") { Origin = "one" },
            new(FindingKind.JobOpen, "other", "") { Origin = "two" },
        ]);

        var subjects = findings.AtLeast(Severity.Ok).Select(finding => finding.Subject);
        Assert.Equal("first second other", string.Join(' ', subjects));
    }
}
