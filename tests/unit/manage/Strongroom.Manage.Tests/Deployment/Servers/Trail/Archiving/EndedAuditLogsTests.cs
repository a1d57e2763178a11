using Strongroom.Audit;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Evidence;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class EndedAuditLogsTests : IAsyncDisposable
{
    private const int KeepDays = 500;

    private readonly ScriptedHsms _machine = new();

    public EndedAuditLogsTests()
    {
        var removed = new HsmRecord(TestHsm.Hsm, MachineFolder.ClusterName, "127.0.0.1", "file", "a");
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, removed)).FullName;
        using var log = new WrittenLog(removed.Hsm);
        log.Restart();
        foreach (var name in (string[])[LogFiles.Certificates, LogFiles.NameOf(1, compressed: false)])
        {
            File.Copy(Path.Combine(log.Folder, name), Path.Combine(audit, name));
            File.SetLastWriteTimeUtc(Path.Combine(audit, name), WrittenLog.Day(0).UtcDateTime);
        }

        KeptAuditLogs.Keep(_machine.Layout, removed.Id);
        _machine.Store(_machine.Stored.With(SharedValue.Kind, new SharedValue("hsm/audit", $$"""{"keepDays":{{KeepDays}} }""", 1)));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData(KeepDays - 1, 1)]
    [InlineData(KeepDays, 0)]
    public async Task Kept_log_is_sent_until_the_retention_of_audit_logs_has_passed(int days, int sources)
    {
        _machine.Add();
        AddRepository("store");

        await new EndedAuditLogs(_machine.Layout).SendAllAsync(WrittenLog.Day(days), Cancel);

        Assert.Equal(sources, await CountSourcesAsync());
    }

    [Fact]
    public async Task Kept_log_waits_for_a_repository_and_the_settings_and_is_sent_once_to_each_repository()
    {
        var (ended, now) = (new EndedAuditLogs(_machine.Layout), WrittenLog.Day(1));
        _machine.Add().Stop();
        await ended.SendAllAsync(now, Cancel);
        AddRepository("store");
        await ended.SendAllAsync(now, Cancel);
        Assert.Equal(0, await CountSourcesAsync());

        _machine.Add();
        await ended.SendAllAsync(now, Cancel);
        Assert.Equal(1, await CountSourcesAsync());

        // Another attempt would fail now.
        Directory.Delete(_machine.Folder.PathOf("store"), recursive: true);
        await ended.SendAllAsync(now, Cancel);

        AddRepository("next");
        await ended.SendAllAsync(now, Cancel);
        Assert.Equal(1, await CountSourcesAsync());
    }

    [Fact]
    public async Task Removal_continues_when_the_repository_is_away_and_only_the_later_attempt_fails()
    {
        _machine.Add();
        AddRepository("store");
        Directory.Delete(_machine.Folder.PathOf("store"), recursive: true);
        var ended = new EndedAuditLogs(_machine.Layout);

        await ended.TrySendKeptAsync(MachineFolder.ClusterName, TestHsm.Hsm, Cancel);

        await Assert.ThrowsAnyAsync<IOException>(() => ended.SendAllAsync(WrittenLog.Day(1), Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Log_is_sent_when_its_hsm_leaves_or_is_deleted(bool leaves)
    {
        _machine.Add();
        var hsm = _machine.Add();
        hsm.Stop();
        AddRepository("store");
        File.WriteAllText(ErasureReceiptFile.PathOf(_machine.Layout, hsm.Deployed), "receipt");
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, hsm.Deployed)).FullName;
        using var log = new WrittenLog(hsm.Name);
        log.Restart();
        foreach (var name in (string[])[LogFiles.Certificates, LogFiles.NameOf(1, compressed: false)])
        {
            File.Copy(Path.Combine(log.Folder, name), Path.Combine(audit, name));
        }

        var membership = new HsmMembership(_machine.Layout, TimeProvider.System);
        if (leaves)
        {
            await membership.LeaveAsync(hsm.Deployed, Cancel);
        }
        else
        {
            await membership.ForgetAsync(_machine.Cluster, hsm.Name, Cancel);
        }

        Assert.Equal(1, await CountSourcesAsync());
    }

    [Fact]
    public async Task Log_is_sent_when_a_cluster_in_a_shared_etcd_is_deleted()
    {
        var hsm = _machine.Add();
        hsm.Stop();
        AddRepository("store");
        var store = $"etcd://127.0.0.1:2379/{MachineFolder.ClusterName}?ca=/ca&cert=/crt&key=/key";
        File.WriteAllText(_machine.Layout.HsmSettings(hsm.Deployed.Id), $$"""{"store":"{{store}}"}""");
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, hsm.Deployed)).FullName;
        using var log = new WrittenLog(hsm.Name);
        log.Restart();
        foreach (var name in (string[])[LogFiles.Certificates, LogFiles.NameOf(1, compressed: false)])
        {
            File.Copy(Path.Combine(log.Folder, name), Path.Combine(audit, name));
        }

        await new ClusterDeletion(_machine.Layout).RunAsync(_machine.Cluster, Cancel);

        Assert.Equal(1, await CountSourcesAsync());
    }

    [Fact]
    public async Task Kept_log_expires_with_its_newest_file()
    {
        _machine.Add();
        AddRepository("store");
        var folder = KeptAuditLogs.ListFolders(_machine.Layout, MachineFolder.ClusterName)[TestHsm.Hsm];
        var segment = Path.Combine(folder, LogFiles.NameOf(1, compressed: false));
        File.SetLastWriteTimeUtc(segment, WrittenLog.Day(9).UtcDateTime);

        await new EndedAuditLogs(_machine.Layout).SendAllAsync(WrittenLog.Day(KeepDays + 1), Cancel);

        Assert.Equal(1, await CountSourcesAsync());
    }

    [Fact]
    public async Task Removal_continues_when_the_time_for_sending_is_over()
    {
        var hsm = _machine.Add().Deployed;
        AddRepository("store");
        Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, hsm));

        await new EndedAuditLogs(_machine.Layout).TrySendErasedAsync(hsm, new CancellationToken(canceled: true));

        Assert.Equal(0, await CountSourcesAsync());
    }

    [Fact]
    public async Task Sent_log_follows_a_change_of_the_repository_of_its_cluster()
    {
        _machine.Add();
        AddRepository("store");
        await new EndedAuditLogs(_machine.Layout).SendAllAsync(WrittenLog.Day(1), Cancel);
        var next = new RegionRecord(1, _machine.Folder.PathOf("next")) { IsMarked = true };
        FolderRepository.Mark(next.Store);
        var regions = new RegionFiles(_machine.Layout);
        regions.Replace(regions.HomeRegion, next, new string('0', 64));
        var former = new FormerLogs(_machine.Layout);

        await former.CopyAsync(Cancel);
        await former.CopyAsync(Cancel);

        Assert.Equal(1, await CountSourcesAsync());
    }

    [Fact]
    public async Task Kept_log_is_listed_for_readers_and_is_sent_with_the_other_audit_logs()
    {
        _machine.Add();
        AddRepository("store");

        var archive = await ArchivedAuditLogs.ListAsync(_machine.Layout, MachineFolder.ClusterName, Cancel);
        await new LogShipping(_machine.Layout, new TestClock(WrittenLog.Day(1))).SendAuditLogsAsync(Cancel);

        Assert.Equal(TestHsm.Hsm, Assert.Single(archive.Segments).Hsm);
        Assert.Equal(KeepDays, (DateTimeOffset.UtcNow.AddHours(1) - archive.ExpiredBefore)?.Days);
        Assert.Equal(1, await CountSourcesAsync());
    }

    private void AddRepository(string name)
    {
        var folder = _machine.Folder.PathOf(name);
        FolderRepository.Mark(folder);
        var regions = new RegionFiles(_machine.Layout);
        regions.Replace(regions.HomeRegion, new RegionRecord(1, folder) { IsMarked = true }, new string('0', 64), hasLogs: true);
    }

    private async Task<int> CountSourcesAsync() => (await LogRepository.FindFor(_machine.Layout, _machine.Cluster)!.ListSourcesAsync(Cancel)).Length;
}
