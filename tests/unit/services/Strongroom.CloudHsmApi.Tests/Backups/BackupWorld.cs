using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>A deployment's real files, repositories and background work. Its cluster has no HSM, so backups consist of their first line and a name.</summary>
internal sealed class BackupWorld : IDisposable
{
    public const string Region = EndpointRecord.DefaultRegion;

    private readonly TemporaryDirectory _folder = new();
    private readonly CloudHsmService _api;

    public BackupWorld()
    {
        Layout = new Layout(Folder("d"));
        Cluster = new DeployedCluster(ClusterId.New().Value, "FIPS", Clock.Now);
        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [Cluster] });
        Records = ApiFile.Open(Layout);
        _api = new CloudHsmService(
            Records,
            new LocalFleet(Layout, Clock),
            new LocalBackupFiles(Layout),
            ApiWorld.Account,
            Region,
            Clock,
            new PassedTime(null, Clock, Clock.Boot),
            NullLogger.Instance
        );
    }

    public TestClock Clock { get; } = new();

    public Layout Layout { get; }

    public DeployedCluster Cluster { get; }

    public ApiFile Records { get; }

    /// <summary>That of the next backups.</summary>
    public string RootOfTrust { get; set; } = "passphrase";

    public BackupStatus Status => Assert.Single(BackupCheck.Run(Layout, Clock.Now));

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public string Folder(string name) => Directory.CreateDirectory(PathOf(name)).FullName;

    public Task SettleAsync(double minutes = 1)
    {
        Clock.Advance(TimeSpan.FromMinutes(minutes));
        return _api.SettleAsync(TestContext.Current.CancellationToken);
    }

    public Task SetRepositoryAsync(string name) => SetRepositoryAsync(new RegionRecord(RegionRecord.CurrentFormat, Folder(name)));

    public Task SetRepositoryAsync(RegionRecord repository, string region = Region, string key = "region.key") =>
        new RepositoryChange(Layout).RunAsync(region, repository, PathOf(key), TestContext.Current.CancellationToken);

    public RegionRecord InS3(Uri url)
    {
        File.WriteAllText(PathOf("credentials"), "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n");
        return new(RegionRecord.CurrentFormat, "s3://bucket/p") { S3Endpoint = url.ToString(), Credentials = PathOf("credentials") };
    }

    public BackupEntry? Find(string backup) => Array.Find(Records.Current.Backups, entry => entry.Backup == backup);

    public void CreateKms(string? folder = null, string? cluster = null) =>
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(folder ?? Layout.Root, "kms")).FullName, "kms.json"),
            $$"""{"format":1,"cluster":"{{cluster ?? Cluster.Cluster}}","server":"kms-1"}"""
        );

    /// <summary>Puts a backup into the region's folder, as a command or a person does.</summary>
    /// <returns>Its id.</returns>
    public string Put(bool hasKms = true, double daysOld = 0, BackupPosition? position = null)
    {
        var file = RegionFiles.PrepareBackupPath(Layout, Region, []);
        if (RootOfTrust == "file")
        {
            Directory.CreateDirectory(Layout.BackupKeys);
            File.WriteAllText(new RootKeyCopies(Layout).FileOf("hsm-aaaaaaaaaaa"), "root key");
        }

        var made = Clock.Now.AddDays(-daysOld).UtcDateTime.ToString("s", CultureInfo.InvariantCulture);
        File.WriteAllText(file, $"strongroom-backup {(hasKms ? 3 : 2)} {Cluster.Cluster} hsm-aaaaaaaaaaa FIPS {RootOfTrust} {made}Z\n{file}");
        position?.Record(Layout, file);
        return Path.GetFileNameWithoutExtension(file);
    }

    /// <summary>Adds a backup as the background work does. It is not in the region's repository yet.</summary>
    /// <returns>Its id.</returns>
    public string Make(bool hasKms = true, Func<BackupEntry, BackupEntry>? change = null)
    {
        var backup = new BackupEntry(Put(hasKms), ApiWorld.Account, Region, Cluster.Cluster, "hsm2m.medium", "FIPS", BackupState.Ready, Clock.Now)
        {
            Hsm = "hsm-aaaaaaaaaaa",
            HasKms = hasKms,
            ClusterMade = Cluster.Created,
        };
        Records.Change(record => record.With(change?.Invoke(backup) ?? backup));
        return backup.Backup;
    }

    public void Dispose()
    {
        _api.Dispose();
        _folder.Dispose();
    }
}
