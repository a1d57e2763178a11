using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

public sealed class TrailRetentionTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public void Machine_without_a_cluster_uses_its_own_limits_and_expires_nothing_in_the_repository()
    {
        _machine.AddKms(trailDays: 30, trailGigabytes: 2);
        var retention = new TrailRetention(_machine.Layout);

        Assert.Equal((TimeSpan.FromDays(30), 2L << 30), retention.FindTrailLimits()!.Value);
        Assert.Null(retention.FindInRepository(TestHsm.Cluster));
    }

    [Theory]
    [InlineData(false, "90", "8", 30, 4)]
    [InlineData(true, "90", "2", 90, 4)]
    [InlineData(true, "10", "8", 30, 8)]
    [InlineData(true, null, null, 400, 16)]
    public void Quorum_raises_the_own_limits_to_the_approved_ones(bool hasQuorum, string? days, string? gigabytes, int expectedDays, long expectedGigabytes)
    {
        var records = RecordSet
            .Empty.With(SharedValue.Kind, new SharedValue("kms/trail_days", days, 1))
            .With(SharedValue.Kind, new SharedValue("kms/trail_gigabytes", gigabytes, 1));
        if (hasQuorum)
        {
            records = records.Apply([new RecordWrite("cluster/quorum", [1])]);
        }

        var limits = TrailRetention.RaiseToApproved(records, (TimeSpan.FromDays(30), 4L << 30));

        Assert.Equal((TimeSpan.FromDays(expectedDays), expectedGigabytes << 30), limits);
    }

    [Theory]
    [InlineData(30, 60, 90, 90)]
    [InlineData(30, 90, 60, 90)]
    [InlineData(100, 60, 90, 100)]
    [InlineData(30, null, 90, null)]
    [InlineData(30, 60, null, null)]
    public void Repository_keeps_audit_logs_for_the_longest_of_all_limits(int trail, int? own, int? shared, int? expected)
    {
        var times = TrailRetention.TimesInRepository(trail, [own, shared]);

        Assert.Equal(TimeSpan.FromDays(trail), times.Trail);
        Assert.Equal(expected, times.Audit?.Days);
    }

    [Theory]
    [InlineData("{}", false, null, 6112, false)]
    [InlineData("{}", true, null, 6112, true)]
    [InlineData("""{"capacityMiB":100,"segmentMiB":5,"keepDays":9}""", false, 9, 70, false)]
    [InlineData("""{"capacityMiB":8}""", false, null, 0, false)]
    [InlineData("""{"whenFull":"Refuse"}""", true, null, 6112, false)]
    [InlineData("""{"whenFull":"overwrite"}""", false, null, 6112, true)]
    [InlineData("""{"keepDays":"many"}""", false, null, 6112, true)]
    [InlineData("""{"keepDays":2000000000}""", false, null, 6112, true)]
    [InlineData("{", false, null, 6112, true)]
    public void Audit_limits_follow_the_settings_of_the_HSM(string audit, bool hasKms, int? days, int mib, bool loses)
    {
        var hsm = new HsmRecord(TestHsm.Hsm, TestHsm.Cluster, "127.0.0.1", "file", "a");
        Directory.CreateDirectory(_machine.Layout.Hsm(hsm.Id));
        File.WriteAllText(_machine.Layout.HsmSettings(hsm.Id), $$"""{"audit":{{audit}} }""");
        if (hasKms)
        {
            _machine.AddKms();
        }

        var limits = new TrailRetention(_machine.Layout).ReadAuditLimits(hsm);

        Assert.Equal(days is null ? TimeSpan.MaxValue : TimeSpan.FromDays(days.Value), limits.Age);
        Assert.Equal(((long)mib << 20, loses), (limits.Bytes, limits.LosesRecords));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Limits_are_unknown_only_while_a_cluster_with_a_quorum_does_not_answer(bool hasQuorum)
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add().Stop();
        var entry = new ClusterEntry(hsms.Cluster.Cluster, "111122223333", "xx-west-1", "hsm2m.medium", "FIPS", default) { HasQuorum = hasQuorum };
        new ApiRecordFile(hsms.Layout).Write(ApiRecord.Empty.With(entry));

        Assert.Equal(hasQuorum, new TrailRetention(hsms.Layout).FindTrailLimits() is null);
    }

    [Fact]
    public async Task Local_settings_can_lengthen_the_times_in_the_repository()
    {
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add().Deployed;
        hsms.Add();
        hsms.Store(hsms.Stored.With(SharedValue.Kind, new SharedValue("hsm/audit", """{"keepDays":450}""", 1)));
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(hsms.Layout, hsm)).FullName;
        await File.WriteAllTextAsync(Path.Combine(audit, "hsm.crt"), "", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(hsms.Layout.HsmSettings(hsm.Id), """{"audit":{"keepDays":600}}""", TestContext.Current.CancellationToken);
        var kms = new KmsFiles(hsms.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, hsm.Cluster, "kms-a") { TrailDays = 500 });

        var times = new TrailRetention(hsms.Layout).FindInRepository(hsm.Cluster);

        Assert.Equal("500 600", $"{times?.Trail.Days} {times?.Audit?.Days}");
    }

    [Fact]
    public async Task Local_settings_can_not_shorten_the_times_in_the_repository()
    {
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add().Deployed;
        var kms = new KmsFiles(hsms.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, hsm.Cluster, "kms-a") { TrailDays = 30 });

        var times = new TrailRetention(hsms.Layout).FindInRepository(hsm.Cluster);

        Assert.Equal(400, times?.Trail.Days);
        Assert.Null(times?.Audit);
    }

    [Fact]
    public async Task Each_cluster_has_its_own_limits_for_audit_logs()
    {
        await using var hsms = new ScriptedHsms();
        var own = hsms.Add().Deployed;
        hsms.Store(hsms.Stored.With(SharedValue.Kind, new SharedValue("hsm/audit", """{"keepDays":450}""", 1)));
        var cluster = new DeployedCluster("cluster-zzzzzzzzzzz", "FIPS", default);
        var other = new HsmRecord(HsmId.New().Value, cluster.Cluster, "127.0.0.2", "file", "a");
        DeploymentFile.Change(hsms.Layout, all => all with { Clusters = [hsms.Cluster, cluster], Hsms = [own, other] });
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(hsms.Layout, other)).FullName;
        await File.WriteAllTextAsync(Path.Combine(audit, "hsm.crt"), "", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(hsms.Layout.HsmSettings(other.Id), "{}", TestContext.Current.CancellationToken);
        var kms = new KmsFiles(hsms.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, own.Cluster, "kms-a"));
        var retention = new TrailRetention(hsms.Layout);

        Assert.Equal(450, retention.FindInRepository(own.Cluster)?.Audit?.Days);
        Assert.Null(retention.FindInRepository(other.Cluster));
        Assert.False(retention.ReadAuditLimits(other).LosesRecords);
    }
}
