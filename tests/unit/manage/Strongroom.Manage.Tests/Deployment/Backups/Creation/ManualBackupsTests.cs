using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Servers;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Creation;

public sealed class ManualBackupsTests : IDisposable
{
    private readonly BackupSite _site = new();

    private ManualBackups Manual => new(_site.Layout);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(Region, "not both")]
    [InlineData("West", "is not a region")]
    public async Task Backup_is_refused_when_its_target_is_not_clear(string region, string cause)
    {
        var options = new BackupOptions { Region = region };
        if (region == Region)
        {
            options = options with { File = ("file", (_, _, _) => Task.CompletedTask) };
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Manual.MakeAsync(_site.Deploy(), options, _site, _site.Clock, Cancel));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    // Each pause takes 7 seconds.
    [Theory]
    [InlineData(false, 'a', false, null, 0)]
    [InlineData(true, 'a', true, "full", 0)]
    [InlineData(true, 'b', false, "the deployment's servers, which move it, do not run.", 63)]
    [InlineData(true, 'b', true, "the repository has not taken it within 15 minutes.", 903)]
    public async Task Wait_ends_when_the_file_has_left_or_names_why_it_has_not(bool hasFile, char failed, bool isListed, string? cause, long seconds)
    {
        var time = new HurriedTime();
        _site.List(Entry('c'), Entry(isListed ? 'a' : 'b'));
        _site.Api.Change(record => record with { StoreFaults = [new(Region, "full", [IdOf(failed)])] });
        _site.Keep(Entry(hasFile ? 'a' : 'b'));

        Assert.Equal(cause, await Manual.AwaitArrivalAsync(Region, IdOf('a'), time, Cancel));
        Assert.Equal(seconds, time.GetTimestamp());
    }

    [Fact]
    public async Task Failed_backup_after_a_change_is_a_warning_with_the_command_that_repeats_it()
    {
        var cluster = _site.Deploy();
        _site.List();

        Assert.False(await Manual.TryStoreAsync(cluster, _site, _site.Clock, Cancel));

        Assert.Contains("a restore would undo it", _site.Output, StringComparison.Ordinal);
        Assert.EndsWith($"--cluster {Cluster} --region {Region}", _site.Output, StringComparison.Ordinal);
    }

    // A backup waits for the next second of the real clock, so the cases run at the same time.
    [Fact]
    public Task Backup_has_the_chosen_parts_at_the_chosen_place() =>
        Task.WhenAll(
            BackUpIntoDirAsync(),
            BackUpIntoFileAsync(),
            FailToCopyAsync(),
            BackUpIntoRegionAsync(),
            StoreAfterChangeAsync(),
            FailToStoreAsync(),
            StoreInRepositoryOfOtherMachineAsync(),
            WarnAfterChangeAsync(inHsm: new HsmRefusedException("", Ckr.FunctionFailed, "refused")),
            WarnAfterChangeAsync(inHsm: new IOException("hangs up")),
            WarnAfterChangeAsync(inHsm: null)
        );

    [Fact]
    public async Task Cluster_without_KMS_servers_lacks_no_KMS()
    {
        await using var machine = new BackupMachine(hasKms: false);
        machine.Hsm.Report = machine.Hsm.Report with { Module = new() { HasKmsServers = false } };

        Assert.False(await new ManualBackups(machine.Layout).LacksKmsAsync(machine.Cluster, Cancel));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(OtherCluster, false)]
    [InlineData(MachineFolder.ClusterName, true)]
    public async Task Backup_is_refused_when_it_would_lack_the_KMS_of_its_cluster(string? waiting, bool canUseKms)
    {
        await using var machine = new BackupMachine(hasKms: false);
        if (waiting is not null)
        {
            new RestoredKmsFolder(machine.Layout).Reserve(waiting, replacesKms: false);
            Directory.CreateDirectory(Path.Combine(machine.Layout.RestoredKms.Root, "kms"));
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => machine.MakeAsync(new()));

        Assert.EndsWith("repeat the command with --without-kms.", refusal.Remedy, StringComparison.Ordinal);
        Assert.Equal(canUseKms, refusal.Remedy!.Contains("--replace-endpoint", StringComparison.Ordinal));
    }

    private static async Task BackUpIntoDirAsync()
    {
        await using var machine = new BackupMachine();

        var (backup, hsm) = await machine.MakeAsync(new() { WithoutKms = true });

        Assert.Equal(Path.Combine(machine.Layout.Backups, $"{MachineFolder.ClusterName}-20300101T000000Z.backup"), backup.File);
        Assert.Equal(machine.Hsm.Name, hsm);
        Assert.False(BackupFile.Read(backup.File).HasKms);
        Assert.True(BackupPosition.Find(machine.Layout, backup.File) is { Epoch: 2, Sequence: 3, KmsSequence: null });
        Assert.StartsWith(backup.Describe(), machine.Reports[^1].Text, StringComparison.Ordinal);
    }

    private static async Task BackUpIntoFileAsync()
    {
        await using var machine = new BackupMachine();
        machine.Hsm.Report = machine.Hsm.Report with { UnusableKeys = 1 };
        var file = Path.Combine(machine.Layout.Root, "out");
        var earlier = new ManualBackupFolder(machine.Layout).PrepareBackupPath(MachineFolder.ClusterName, Now, isTemporary: false);
        await File.WriteAllTextAsync(earlier, "of the same second", Cancel);

        var (backup, _) = await machine.MakeAsync(new() { File = (file, CopyAsync) });

        Assert.Equal((file, true), (backup.File, BackupFile.Read(file).HasKms));
        Assert.Equal(earlier, Assert.Single(Directory.GetFiles(machine.Layout.Backups)));
        Assert.StartsWith("The backup can restore only the other keys", machine.Reports[^1].Text, StringComparison.Ordinal);

        static Task CopyAsync(string source, string target, CancellationToken cancel)
        {
            File.Copy(source, target);
            return Task.CompletedTask;
        }
    }

    private static async Task FailToCopyAsync()
    {
        await using var machine = new BackupMachine(hasKms: false);
        var options = new BackupOptions { WithoutKms = true, File = ("out", (_, _, _) => Task.FromException(new IOException("full"))) };

        Assert.Equal("full", (await Assert.ThrowsAsync<IOException>(() => machine.MakeAsync(options))).Message);
        Assert.Empty(Directory.GetFiles(machine.Layout.Backups));
    }

    private static async Task BackUpIntoRegionAsync()
    {
        await using var machine = new BackupMachine();
        var options = new BackupOptions { Region = Region, WithoutKms = true };

        var (backup, hsm) = await new ManualBackups(machine.Layout).MakeAsync(machine.Cluster, options, progress: null, new TestClock(), Cancel);

        Assert.Equal(Assert.Single(Directory.GetFiles(machine.Layout.RegionBackups(Region))), backup.File);
        Assert.EndsWith(".backup", backup.File, StringComparison.Ordinal);
        Assert.False(BackupFile.Read(backup.File).HasKms);
        Assert.True(BackupPosition.Find(machine.Layout, backup.File) is { Epoch: 2, Sequence: 3 });
        Assert.Null(hsm);
        Assert.True(File.Exists(machine.Layout.RootKeyCopy(machine.Hsm.Name)));
    }

    private static async Task StoreAfterChangeAsync()
    {
        await using var machine = new BackupMachine();
        var repository = machine.AddRepository(new RegionFiles(machine.Layout).HomeRegion);
        machine.Upload = file => File.Move(file, Path.Combine(repository, Path.GetFileName(file)));

        Assert.True(await new ManualBackups(machine.Layout).TryStoreAsync(machine.Cluster, machine, new TestClock(), Cancel));

        var stored = Assert.Single(Directory.GetFiles(repository, "*.backup"));
        Assert.True(BackupFile.Read(stored).HasKms);
        Assert.StartsWith($"{stored}: 1 records", machine.Reports[^1].Text, StringComparison.Ordinal);
    }

    private static async Task FailToStoreAsync()
    {
        await using var machine = new BackupMachine();
        var repository = machine.AddRepository(Region);
        machine.Upload = file =>
            new ApiRecordFile(machine.Layout).Write(ApiRecord.Empty with { StoreFaults = [new(Region, "full", [Path.GetFileNameWithoutExtension(file)])] });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => machine.MakeAsync(new() { Region = Region }));

        var kept = Assert.Single(Directory.GetFiles(machine.Layout.RegionBackups(Region)));
        Assert.Equal(($"The backup has not reached {repository}, and is only in {kept}: full", Problem.BackupNotStored), (refusal.Message, refusal.Problem));
        Assert.EndsWith($"--cluster {MachineFolder.ClusterName} --region {Region}", refusal.Remedy, StringComparison.Ordinal);
        Assert.True(BackupFile.Read(kept).HasKms);
    }

    private static async Task StoreInRepositoryOfOtherMachineAsync()
    {
        await using var other = new BackupMachine();
        await using var machine = new BackupMachine();
        var repository = other.AddRepository(Region);
        new SharedSettings(other.Layout).CommitEdits();
        machine.CopyRecordsOf(other);
        machine.Upload = file => File.Move(file, Path.Combine(repository, Path.GetFileName(file)));

        var (backup, _) = await machine.MakeAsync(new() { Region = Region });

        Assert.Equal(Assert.Single(Directory.GetFiles(repository, "*.backup")), backup.File);
    }

    // Without a failure in the HSM, the command fails after the HSM has written the file.
    private static async Task WarnAfterChangeAsync(Exception? inHsm)
    {
        await using var machine = new BackupMachine();
        machine.AddRepository(new RegionFiles(machine.Layout).HomeRegion);
        machine.Upload = _ => throw new IOException("full");
        if (inHsm is not null)
        {
            machine.Hsm.On<BackupWithKmsRequest, BackupWithKmsReply>(_ => throw inHsm);
        }

        var backups = new ManualBackups(machine.Layout);
        Assert.False(await backups.TryStoreAsync(machine.Cluster, machine, new TestClock(), Cancel));

        Assert.Contains(machine.Reports, report => report.Text.StartsWith("No backup has", StringComparison.Ordinal));
    }

    /// <summary>A machine with a scripted HSM whose cluster has KMS servers.</summary>
    private sealed class BackupMachine : IAsyncDisposable, IProgress<ProgressReport>
    {
        private readonly ScriptedHsms _hsms = new();

        public BackupMachine(bool hasKms = true)
        {
            Hsm = _hsms.Add();
            Hsm.Report = Hsm.Report with { Module = new() { HasKmsServers = true } };
            Hsm.On<BackupRequest, BackupReply>(request =>
            {
                WriteHeader(request.Path, 1);
                return new(Records: 1, Epoch: 2, Sequence: 3, Bytes: 4);
            });
            Hsm.On<BackupWithKmsRequest, BackupWithKmsReply>(request =>
            {
                WriteHeader(request.Path, request.KmsStore == "" ? 1 : 3);
                return new(Records: 1, Epoch: 2, Sequence: 3, KmsRecords: 5, Bytes: 4);
            });
            if (hasKms)
            {
                SupervisedHsms.AddKms(Layout);
            }
        }

        public ScriptedHsmSocket Hsm { get; }

        public Layout Layout => _hsms.Layout;

        public DeployedCluster Cluster => _hsms.Cluster;

        public List<ProgressReport> Reports { get; } = [];

        /// <summary>Acts for the servers when a backup waits for them. It gets the backup's file.</summary>
        public Action<string> Upload { get; set; } = _ => { };

        public void CopyRecordsOf(BackupMachine other) => _hsms.Store(other._hsms.Stored);

        public string AddRepository(string region)
        {
            var folder = Directory.CreateDirectory(_hsms.Folder.PathOf("repository")).FullName;
            new RegionFiles(Layout).Replace(region, new(1, folder), Convert.ToHexStringLower(RegionKey), hasLogs: true);
            return folder;
        }

        public Task<(BackupDescription Backup, string? Hsm)> MakeAsync(BackupOptions options) =>
            new ManualBackups(Layout).MakeAsync(Cluster, options, this, new TestClock(Now), Cancel);

        public void Report(ProgressReport value)
        {
            Reports.Add(value);
            if (value.Text.StartsWith("moving the backup", StringComparison.Ordinal))
            {
                Upload(Assert.Single(Directory.GetFiles(Layout.Regions, "*.backup", SearchOption.AllDirectories)));
            }
        }

        public ValueTask DisposeAsync() => _hsms.DisposeAsync();

        private void WriteHeader(string file, int form) =>
            File.WriteAllText(file, $"strongroom-backup {form} {MachineFolder.ClusterName} {Hsm.Name} NON_FIPS file 2030-01-01T00:00:00Z\n");
    }
}
