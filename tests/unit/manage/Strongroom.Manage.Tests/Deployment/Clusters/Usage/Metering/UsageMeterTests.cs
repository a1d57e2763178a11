using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Clusters.Usage.Metering;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Usage.Metering;

public sealed class UsageMeterTests : IAsyncDisposable
{
    private const string Other = "cluster-zzzzzzzzzzz";

    private readonly TestClock _clock = new();
    private readonly ScriptedHsms _hsms = new();

    [Fact]
    public async Task Each_cluster_gets_its_own_owner_hsms_operations_and_backups()
    {
        var hsm = _hsms.Add();
        hsm.Report = hsm.Report with { Module = new() { Operations = 7 } };
        DeploymentFile.Change(_hsms.Layout, record => record with { Clusters = [.. record.Clusters, new DeployedCluster(Other, "FIPS", default)] });
        new ApiRecordFile(_hsms.Layout).Write(ApiRecord.Empty.With(new ClusterEntry(Other, "111122223333", "xx-central-1", "hsm2m.medium", "FIPS", default)));
        Directory.CreateDirectory(_hsms.Layout.Backups);
        File.WriteAllText(Path.Combine(_hsms.Layout.Backups, "a"), $"strongroom-backup 1 {Other} ".PadRight(1024));
        File.WriteAllText(Path.Combine(_hsms.Layout.Backups, "b"), $"strongroom-backup 1 {Other} ".PadRight(1024));
        UsageFile.Write(_hsms.Layout, UsageRecord.Empty with { Last = new("another boot", 0, _clock.Now.AddHours(-2), []) });
        var uptime = ThisHost.ReadUptimeSeconds();

        await MeasureOnceAsync();

        UsageMonth[] expected = [new("2030-01", MachineFolder.ClusterName, "", 2, 7, 0), new("2030-01", Other, "111122223333", 0, 0, 4096.0 / (1 << 30))];
        Assert.Equal(expected, UsageFile.Read(_hsms.Layout).Months);
        var mark = UsageFile.Read(_hsms.Layout).Last!;
        Assert.Equal((ThisHost.ReadBootId(), _clock.Now), (mark.Boot, mark.Time));
        Assert.InRange(mark.Uptime, uptime, ThisHost.ReadUptimeSeconds());
        Assert.Contains("\"backup_gib_hours\"", File.ReadAllText(UsageFile.PathIn(_hsms.Layout)));
    }

    [Fact]
    public async Task Meter_writes_nothing_without_a_cluster_and_survives_a_damaged_file()
    {
        var file = UsageFile.PathIn(_hsms.Layout);
        await MeasureOnceAsync();
        Assert.False(File.Exists(file));

        _hsms.Add();
        File.WriteAllText(file, "{}");
        await MeasureOnceAsync();
        Assert.Equal("{}", File.ReadAllText(file));
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    // The pause of one minute begins when the measurement has ended.
    private async Task MeasureOnceAsync()
    {
        using var stop = new CancellationTokenSource();
        var running = new UsageMeter(_hsms.Layout, _clock, NullLogger.Instance).RunAsync(stop.Token);
        await Task.WhenAny(running, Waiting.ForAsync(_clock.NextWaitAsync, wait => wait == TimeSpan.FromMinutes(1))).Unwrap();
        await stop.CancelAsync();
        await running;
    }
}
