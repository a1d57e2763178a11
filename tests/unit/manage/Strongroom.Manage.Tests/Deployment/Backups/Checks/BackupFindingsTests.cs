using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

public sealed class BackupFindingsTests : IDisposable
{
    private readonly BackupSite _site = new(hasRepository: false);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(null, "--replace-endpoint")]
    [InlineData("paused", "--replace-endpoint")]
    [InlineData("damaged", "--replace-endpoint")]
    [InlineData("interrupted", "The restore has not finished")]
    public void Advice_for_a_waiting_KMS_is_to_continue_only_an_interrupted_restore(string? restore, string remedy)
    {
        if (restore == "damaged")
        {
            File.WriteAllText(Path.Combine(_site.Layout.Root, "journal.json"), "{");
        }
        else if (restore is not null)
        {
            new Journal(_site.Layout).Change("restore", Cluster, _ => new JournalEntry("restore", Cluster, [], "") { IsPaused = restore == "paused" });
        }

        var good = new BackupStatus(OtherCluster, Region, null, Now, []);
        var failing = new BackupStatus(Cluster, Region, null, Now, [new(BackupProblemKind.KmsNotRestored, "The KMS waits.", IsFault: true)]);

        BackupFindings.Warn(_site.Layout.Root, [good, failing], _site);

        Assert.StartsWith("The KMS waits.\n", Assert.Single(_site.Reports).Text, StringComparison.Ordinal);
        Assert.Contains(remedy, _site.Output, StringComparison.Ordinal);
        var command = OwnCommand.In(_site.Layout, "restore");
        var removal = $"To do without it: rm -r {_site.Layout.RestoredKms.Root}";
        var ending = restore == "interrupted" ? command : $"{command} --replace-endpoint\n{removal}";
        Assert.EndsWith($":\n{ending}", _site.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_problem_has_its_kind_summary_and_remedy()
    {
        var create = "\n" + OwnCommand.In(_site.Layout, "backup create", "--cluster", Cluster, "--region", Region);
        (BackupProblemKind Problem, bool IsFault, FindingKind Kind, string Summary, string Remedy)[] cases =
        [
            (BackupProblemKind.Unreadable, true, FindingKind.BackupIncomplete, "can't be read", "Put back a good copy"),
            (BackupProblemKind.Overdue, true, FindingKind.BackupIncomplete, "no recent backup", "says what is wrong:" + create),
            (BackupProblemKind.Overdue, false, FindingKind.BackupDue, "no recent backup", "says what is wrong:" + create),
            (BackupProblemKind.NotStored, true, FindingKind.BackupsNotStored, "do not reach", "may use it. Then run:" + create),
            (BackupProblemKind.Missing, true, FindingKind.BackupLost, "have disappeared", "deletes its files. To make a new backup:" + create),
            (BackupProblemKind.Damaged, false, FindingKind.OlderBackupsLost, "are damaged", "changed the files. To make a new backup:" + create),
            (BackupProblemKind.Scheduled, false, FindingKind.BackupsDeletedEarly, "deleted early", "restore-backup"),
            (BackupProblemKind.WithoutKms, true, FindingKind.BackupIncomplete, "lacks the KMS", "says what is wrong:" + create),
            (BackupProblemKind.KmsNotRestored, true, FindingKind.KmsNotRestored, "not in use yet", "To do without it: rm -r"),
            (BackupProblemKind.Outranked, true, FindingKind.BackupOutranked, "would not choose", "higher epoch, and then:" + create),
            (BackupProblemKind.UnusableKeys, true, FindingKind.BackupIncomplete, "unusable keys", "their deletion. Then run:" + create),
        ];

        foreach (var (problem, isFault, kind, summary, remedy) in cases)
        {
            var status = new BackupStatus(Cluster, Region, null, Now, [new(problem, "text", isFault) { Origin = "origin" }]);
            var finding = Assert.Single(BackupFindings.Of(_site.Layout.Root, [status]));

            Assert.Same(kind, finding.Kind);
            Assert.True(finding is { Subject: Cluster, Text: "text", Origin: "origin" });
            Assert.Contains(summary, finding.Summary, StringComparison.Ordinal);
            Assert.Contains(remedy, finding.Remedy, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(null, 0UL, "on this machine only")]
    [InlineData("/mnt", 1UL, "to /mnt. Keys and KMIP objects that were created, changed or re-encrypted after this backup: 1")]
    public void Good_backup_is_reported_with_its_day_its_place_and_newer_keys(string? store, ulong newKeys, string ending)
    {
        var finding = Assert.Single(BackupFindings.Of(_site.Layout.Root, [new(Cluster, Region, store, Now.AddDays(1), []) { NewKeys = newKeys }]));

        Assert.Equal($"{Cluster} was backed up on 2030-01-02, {ending}", finding.Text);
    }

    [Fact]
    public void Waiting_KMS_needs_another_folder_when_the_deployment_has_a_KMS()
    {
        Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "kms"));

        Assert.StartsWith("A deployment can have only one KMS", BackupFindings.ExplainUsingKms(_site.Layout), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_faults_of_the_given_cluster_cause_a_warning()
    {
        var cluster = _site.Deploy();
        BackupFindings.WarnOfFaults(_site.Layout, cluster with { Cluster = OtherCluster }, _site, _site.Clock);
        _site.List(Entry('a') with { State = BackupState.PendingDeletion, Deletion = Now }, Entry('b'));
        BackupFindings.WarnOfFaults(_site.Layout, cluster, _site, _site.Clock);
        Assert.Empty(_site.Reports);

        _site.List();
        BackupFindings.WarnOfFaults(_site.Layout, cluster, _site, _site.Clock);
        Assert.Equal(ProgressKind.Warning, Assert.Single(_site.Reports).Kind);
    }
}
