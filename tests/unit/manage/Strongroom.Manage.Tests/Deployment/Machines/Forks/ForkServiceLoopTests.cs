using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class ForkServiceLoopTests : IAsyncDisposable
{
    private const string Comparing = "comparing the store with the backups";

    private static readonly HeadId Lost = new(new(1, 9), new(1, 1));

    private readonly ScriptedHsms _hsms = new();
    private readonly LoggedLines _log = new();
    private readonly ForkService _service;

    public ForkServiceLoopTests() => _service = new(_hsms.Layout, _log);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync()
    {
        _service.Dispose();
        return _hsms.DisposeAsync();
    }

    [Fact]
    public async Task Store_is_saved_once_in_each_fork_that_another_witness_reports()
    {
        var hsm = _hsms.Add();
        var fork = new ForkFiles(_hsms.Layout.Hsm(hsm.Deployed.Id));
        List<BackupCopyRequest> requests = [];
        hsm.On<BackupCopyRequest, BackupCopyReply>(request =>
        {
            requests.Add(request);
            return new();
        });
        List<int> counts = [];

        foreach (var witnesses in new[] { WitnessedHead.Own, $"{WitnessedHead.Own} hsm-b", "hsm-b", WitnessedHead.Own, "hsm-b", "", "backup-c" })
        {
            fork.SaveMissing(witnesses.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(witness => new WitnessedHead(witness, Lost)));
            await _service.BackUpSidesOnceAsync(Cancel);
            counts.Add(requests.Count);
        }

        Assert.Equal("0 1 1 1 1 1 2", string.Join(' ', counts));
        Assert.Equal((_hsms.Layout.Store(_hsms.Cluster.Id), ""), (requests[0].Store, requests[0].KmsStore));
        Assert.Contains("-fork-store-", requests[0].Path, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, WitnessedHead.Own, true)]
    [InlineData(false, WitnessedHead.Own, false)]
    [InlineData(true, "other", false)]
    public async Task Shared_kms_tells_the_other_servers_only_of_its_own_missing_head(bool isShared, string witness, bool tells)
    {
        _hsms.Add();
        var kms = new KmsFiles(_hsms.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new KmsRecord(KmsRecord.CurrentFormat, MachineFolder.ClusterName, "own") { IsShared = isShared });
        var backups = new SideBackupFiles(_hsms.Layout);
        backups.CreateFolder();
        await File.WriteAllTextAsync(backups.PathOf($"{MachineFolder.ClusterName}-fork-store-00000000.backup"), "", Cancel);
        var report = new MaintenanceReport(null, null, [], false, [], new()) { MissingHeads = [$"{Lost} {witness}"] };
        using var stop = new CancellationTokenSource();
        using var socket = new UnixSocketServer(_hsms.Layout.KmsSocket, backlog: 16);
        var serving = socket.ServeAsync(AnswerAsync, 16, _ => { }, stop.Token);

        // A round ignores a KMS that answers late.
        await Waiting.UntilAsync(async () =>
        {
            await _service.BackUpSidesOnceAsync(Cancel);
            return !tells || _hsms.Stored.All(MissingKmsHead.Kind).SingleOrDefault() is not null;
        });
        await stop.CancelAsync();
        await serving;

        Assert.Equal(tells ? new MissingKmsHead("own", $"{Lost}") : null, _hsms.Stored.All(MissingKmsHead.Kind).SingleOrDefault());

        async Task AnswerAsync(Socket connection, CancellationToken cancel)
        {
            await using var stream = new NetworkStream(connection);
            await stream.CopyToAsync(Stream.Null, cancel);
            await JsonSerializer.SerializeAsync(stream, report, cancellationToken: cancel);
        }
    }

    [Fact]
    public async Task Loops_check_only_hsms_that_have_joined_and_forget_a_healed_fork()
    {
        _hsms.Folder.AddMember();
        var joined = new HsmClusterFiles(_hsms.Layout, _hsms.Add().Deployed.Id);
        var blank = new HsmClusterFiles(_hsms.Layout, _hsms.Folder.AddHsm().Id);
        joined.WriteBackupWarning("old");
        blank.WriteBackupWarning("old");
        _hsms.Folder.List.Notes.WriteFork(new("1/9"));

        await RunUntilAsync(_service, Comparing, () => joined.ReadBackupWarning() is null);
        await RunUntilAsync(_service, "keeping the sides of a fork", () => _hsms.Folder.List.Notes.ReadFork() is null);

        Assert.Equal("old", blank.ReadBackupWarning());
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public async Task Loop_logs_a_refusal_instead_of_ending()
    {
        await File.WriteAllTextAsync(_hsms.Layout.DeploymentFile, "{", Cancel);

        await RunUntilAsync(_service, Comparing, () => !_log.Lines.IsEmpty);

        Assert.StartsWith($"{Comparing} has failed, and is tried again: ", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Store_is_saved_later_when_the_disk_or_the_hsm_has_refused(bool isDiskAtFault)
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.BackupCopy, 0x30, "no room");
        new ForkFiles(_hsms.Layout.Hsm(hsm.Deployed.Id)).SaveMissing([new("hsm-b", Lost)]);
        if (isDiskAtFault)
        {
            await File.WriteAllTextAsync(_hsms.Layout.Backups, "", Cancel);
        }

        await RunUntilAsync(_service, "keeping the sides of a fork", () => !_log.Lines.IsEmpty);

        if (isDiskAtFault)
        {
            File.Delete(_hsms.Layout.Backups);
        }

        List<string> paths = [];
        hsm.On<BackupCopyRequest, BackupCopyReply>(request =>
        {
            paths.Add(request.Path);
            return new();
        });
        await _service.BackUpSidesOnceAsync(Cancel);
        Assert.Single(paths);
    }

    [Fact]
    public async Task Saved_store_has_the_records_of_the_kms()
    {
        var hsm = _hsms.Add();
        List<string> stores = [];
        hsm.On<BackupCopyRequest, BackupCopyReply>(request =>
        {
            stores.Add(request.KmsStore);
            return new();
        });
        ReportingKms.WriteRecord(_hsms.Layout, MachineFolder.ClusterName);
        var store = new KmsFiles(_hsms.Layout).Store;
        await StoredSide.WriteAsync(Path.GetDirectoryName(store)!, "", "head=3a");
        new ForkFiles(_hsms.Layout.Hsm(hsm.Deployed.Id)).SaveMissing([new("hsm-b", Lost)]);

        await _service.BackUpSidesOnceAsync(Cancel);

        Assert.Equal(store, Assert.Single(stores));
    }

    [Fact]
    public async Task Kms_must_contain_the_heads_of_backups_unless_another_machine_may_have_made_them()
    {
        using var site = new BackupSite();
        await using var hsm = site.AddHsm();
        hsm.On<CompareBackupsRequest, CompareBackupsReply>(_ => new(1, 9, "head"));
        site.Put(BackupSite.Entry('a') with { Position = new(1, 9) { Proof = "AAAA" } });
        ReportingKms.WriteRecord(site.Layout, BackupSite.Cluster);
        var files = new HsmClusterFiles(site.Layout, hsm.Deployed.Id);
        using var service = new ForkService(site.Layout, _log);

        await RunUntilAsync(service, Comparing, () => files.ReadReachedEpoch() is not null);
        Assert.Equal("head", Assert.Single(await service.ListKmsHeadsAsync(Cancel)));

        HsmPlace.Keep(site.Layout.Hsm(hsm.Deployed.Id), [new(BackupSite.OtherMaker, "127.0.0.9", 2223, "b")]);
        Assert.Empty(await service.ListKmsHeadsAsync(Cancel));

        // The backups of a shared KMS count, whichever machine has made them.
        hsm.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ => new("", 1, 0, [], false));
        var kms = new KmsFiles(site.Layout);
        kms.Write(kms.Require() with { IsShared = true });
        Assert.Equal("head", Assert.Single(await service.ListKmsHeadsAsync(Cancel)));
    }

    internal static async Task RunUntilAsync(ForkService service, string loop, Func<bool> isDone)
    {
        using var stop = new CancellationTokenSource();
        var running = service.Loops.Single(named => named.Name == loop).Run(stop.Token);
        await Waiting.UntilAsync(() => running.IsCompleted || isDone());
        await stop.CancelAsync();
        await running;
        Assert.True(isDone());
    }
}
