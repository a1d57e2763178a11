using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class FileChecksTests : EmptyDeployment
{
    [Fact]
    public void Root_key_of_an_interrupted_restore_is_named()
    {
        Assert.Empty(FindSecrets());

        var file = Put("restore-download/root.key");

        Assert.Equal(file, Assert.Single(FindSecrets()).Subject);
    }

    [Fact]
    public void Folders_with_replaced_records_are_named_and_kept()
    {
        Deploy(First);
        string[] folders = [At("before-restore-1"), Path.Combine(new MemberFiles(Layout, ClusterId.Parse(First.Cluster)).Folder, "old-data-1")];
        Array.ForEach(folders, folder => Directory.CreateDirectory(folder));

        var found = FileChecks.Run(Layout, new(Layout.Root, 0, []), new TestClock()).Where(finding => finding.Kind == FindingKind.OldDataKept);

        Assert.Equal(folders, found.Select(finding => finding.Subject));
        Assert.All(folders, folder => Assert.True(Directory.Exists(folder)));
    }

    [Fact]
    public void Check_that_cannot_run_gives_its_remedy()
    {
        Put("journal.json", "{");

        var failed = FileChecks.Run(Layout, new(Layout.Root, 0, []), new TestClock()).First(finding => finding.Kind == FindingKind.CheckFailed);

        Assert.Equal($"a check could not run: {failed.Origin}", failed.Text);
        Assert.Equal("Delete it, and repeat the command that was interrupted.", failed.Remedy);
    }

    [Theory]
    [InlineData(false, ClusterA, "backups-not-expiring idle-statement outdated-policy seeded-key seeded-key file-not-backed-up host-advice")]
    [InlineData(true, ClusterA, "backups-not-expiring outdated-policy seeded-key file-not-backed-up")]
    [InlineData(false, "cluster-devonlyaaaaaaaaa", "backups-not-expiring idle-statement outdated-policy file-not-backed-up host-advice")]
    public async Task Slow_checks_skip_silent_servers_and_the_seeded_keys_of_development_mode(bool areServersSilent, string cluster, string codes)
    {
        Deploy(First with { RootOfTrust = "passphrase" });
        Put("xks/proxy.p12");
        Put("seeded-hsm-keys", "label\n");
        var backup = Entry("backup-aaaaaaaaaaa", "xx-central-1") with { State = BackupState.Ready, Policy = "{" };
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = [backup] });
        using var servers = new UnixSocketServer(Layout.ServersSocket, backlog: 4);
        await using var kms = new PolicyCheckingKms(Layout.KmsSocket);
        var status = new DeploymentStatus(Layout.Root, 1, [Healthy.Hsm with { Cluster = cluster }]) { AreServersSilent = areServersSilent };

        var findings = await FileChecks.RunSlowAsync(Layout, status, Now.AddDays(92), Cancel);

        Assert.Equal(codes, string.Join(' ', findings.Select(finding => finding.Kind.Code)));
    }

    [Theory]
    [InlineData(HsmRunState.Active, "a backup is newer")]
    [InlineData(HsmRunState.Sealed, "a backup is newer")]
    [InlineData(HsmRunState.Down, null)]
    public void Warning_of_an_old_store_counts_only_while_its_hsm_serves_or_is_sealed(HsmRunState state, string? text)
    {
        Put($"hsms/{HsmA}/hsm.json", "{}");
        new HsmClusterFiles(Layout, First.Id).WriteBackupWarning("a backup is newer");

        var findings = FileChecks.Run(Layout, new(Layout.Root, 1, [Healthy.Hsm with { State = state }]), new TestClock());

        Assert.Equal(text, Array.Find(findings, finding => finding.Kind == FindingKind.StoreMayBeOld)?.Text);
    }

    [Fact]
    public void Lost_program_is_named_with_the_command_that_links_the_installed_one()
    {
        Directory.CreateDirectory(Layout.Programs);
        File.CreateSymbolicLink(Path.Combine(Layout.Programs, "strongroom"), At("removed"));

        Found.AssertAre(
            FileChecks.Run(Layout, new(Layout.Root, 0, []), new TestClock()),
            $"program-missing [{Layout.Programs}] {Layout.Programs} points to {At("removed")}, which no longer exists > strongroom up --dir {Layout.Root}"
        );
    }

    [Theory]
    [InlineData(HsmRunState.Active, JobNames.Shares)]
    [InlineData(HsmRunState.Sealed, null)]
    public async Task Open_job_is_named_while_its_cluster_serves(HsmRunState state, string? subject)
    {
        await using var site = new ScriptedHsms();
        var name = site.Add().Name;
        site.Store(site.Stored.With(Job.Kind, new Job(JobNames.Shares, "id", name, "{}")));
        var hsm = Healthy.Hsm with { Hsm = name, Cluster = site.Cluster.Cluster, State = state };

        var findings = FileChecks.Run(site.Layout, new(site.Layout.Root, 1, [hsm, Healthy.Hsm]), new TestClock());

        Assert.Equal(subject, Array.Find(findings, finding => finding.Kind == FindingKind.JobOpen)?.Subject);
    }

    [Theory]
    [InlineData("machine set-address", true)]
    [InlineData("apply", false)]
    public void Only_an_interrupted_change_of_address_is_a_fault_once_the_member_moves(string command, bool isFault)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        new NextIdentity(machine.List.Files).BeginUse();
        var entry = new JournalEntry(command, MachineFolder.ClusterName, [], "a step") { Process = "killed" };
        new Journal(machine.Layout).Change(entry.Command, entry.Cluster, _ => entry);

        var findings = FileChecks.Run(machine.Layout, new(machine.Layout.Root, 0, []), new TestClock());

        Assert.Equal(isFault, findings.Any(finding => finding.Kind == FindingKind.CommandUnfinished));
    }

    [Fact]
    public void Interrupted_procedure_is_continued_with_its_options()
    {
        var entry = new JournalEntry("apply", ClusterA, ["--as", "otto"], "add a user") { Process = "killed" };
        new Journal(Layout).Change(entry.Command, entry.Cluster, _ => entry);

        Found.AssertAre(
            FileChecks.Run(Layout, new(Layout.Root, 0, []), new TestClock()),
            "procedure-unfinished [apply] `strongroom apply` has not finished. Its last step was to add a user"
                + $" > To continue, run:\nstrongroom apply --dir {Layout.Root} --as otto"
        );
    }

    [Fact]
    public void Interrupted_backup_test_is_named_with_its_folder()
    {
        new TrialHsmFolder(Layout).Create();

        var finding = Assert.Single(FindSecrets());

        Assert.Equal(Layout.BackupTest.Root, finding.Subject);
        Assert.Contains($"has left {Layout.BackupTest.Root},", finding.Text);
    }

    [Fact]
    public void Only_errors_of_files_count_as_unreadable()
    {
        Exception[] ofFiles = [new IdentityException("damaged"), new IOException(), new UnauthorizedAccessException()];

        Assert.All(ofFiles, failed => Assert.True(FileChecks.IsUnreadable(failed)));
        Assert.False(FileChecks.IsUnreadable(new OperationCanceledException()));
    }

    [Fact]
    public void Only_a_known_version_of_etcd_is_called_unsafe()
    {
        Assert.Empty(FileChecks.CheckEtcdVersion(Layout, null));

        var finding = Assert.Single(FileChecks.CheckEtcdVersion(Layout, new Version(3, 5, 5)));

        Assert.Contains("has etcd 3.5.5,", finding.Text);
        Assert.StartsWith("Install etcd ", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Replaced_key_is_named_with_its_user_while_the_endpoint_serves()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new EndpointFiles(Layout);
        var clock = new TestClock(Now);
        var old = new AccessKey("AKIAOLD".PadRight(20, 'A'), new('s', 40), Now.AddDays(-1));
        var next = new AccessKey("AKIANEW".PadRight(20, 'A'), new('s', 40), Now.AddHours(-1));
        files.Identities.Change(record => ApplicationPolicy.WithUser(record, "web", Now.AddDays(-1)));
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, old));
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, next));
        new ReplacedKeys(Layout, clock).ScheduleDeletion(old.Id, Now.AddDays(1));
        using (var uses = new AccessKeyUses(files.Folder, clock))
        {
            uses.RecordUse(old.Id, "kms", "xx-central-1");
        }

        var finding = Assert.Single(Find(isServing: true));

        Assert.EndsWith("web", finding.Subject, StringComparison.Ordinal);
        Assert.Contains($"access key {old.Id} of {finding.Subject} at 2030-01-01", finding.Text);
        Assert.Empty(Find(isServing: false));

        Finding[] Find(bool isServing)
        {
            var status = new DeploymentStatus(Layout.Root, 1, []) { Endpoint = new("", "", isServing, "") };
            return [.. FileChecks.Run(Layout, status, clock).Where(one => one.Kind == FindingKind.ReplacedKeyInUse)];
        }
    }

    private Finding[] FindSecrets() =>
        Array.FindAll(FileChecks.Run(Layout, new(Layout.Root, 0, []), new TestClock()), finding => finding.Kind == FindingKind.SecretLeft);
}
