using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>The files of a deployment with one cluster, and a repository in a folder. No process runs.</summary>
internal sealed class BackupSite : IDisposable, IProgress<ProgressReport>
{
    public const string Region = "xx-west-1";
    public const string Cluster = "cluster-aaaaaaaaaaa";
    public const string OtherCluster = "cluster-bbbbbbbbbbb";
    public const string Maker = "hsm-aaaaaaaaaaa";
    public const string OtherMaker = "hsm-bbbbbbbbbbb";
    public const string Account = "000000000001";

    public static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly byte[] RegionKey = SHA256.HashData("region"u8);
    public static readonly byte[] OtherKey = SHA256.HashData("other"u8);
    public static readonly byte[] MakerKey = SHA256.HashData("root"u8);
    public static readonly ClusterEntry Owner = new(Cluster, Account, Region, "hsm2m.medium", "FIPS", Now.AddDays(-400));

    private readonly TemporaryDirectory _folder = new();

    public BackupSite(bool hasRepository = true)
    {
        Layout = new(_folder["dir"]);
        Regions = new(Layout);
        Settings = new(RegionRecord.CurrentFormat, NewFolder("repository"));
        Api = ApiFile.Open(Layout);
        if (hasRepository)
        {
            Regions.Replace(Region, Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        }
    }

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public Layout Layout { get; }

    public RegionFiles Regions { get; }

    public RegionRecord Settings { get; }

    public ApiFile Api { get; }

    public TestClock Clock { get; } = new(Now);

    public List<ProgressReport> Reports { get; } = [];

    public string Output => string.Join('\n', Reports.Select(report => report.Text));

    public static string IdOf(char letter) => "backup-" + new string(letter, 11);

    public static string Letters(IEnumerable<string> ids) => string.Concat(ids.Select(id => id[^1]));

    /// <summary>A ready backup. A later letter has a newer state of the cluster.</summary>
    public static BackupEntry Entry(char letter, double daysOld = 0) =>
        new(IdOf(letter), Account, Region, Cluster, "hsm2m.medium", "FIPS", BackupState.Ready, Now.AddDays(-daysOld))
        {
            Hsm = Maker,
            ClusterMade = Owner.Created,
            Position = new(1, letter),
            HasKms = false,
        };

    public static byte[] ContentOf(BackupEntry backup, string root = "file") =>
        Encoding.ASCII.GetBytes(
            $"strongroom-backup {(backup.HasKms == true ? "3" : "1")} {backup.Content} {backup.Hsm} FIPS {root} {backup.Created.UtcDateTime:s}Z\n{backup.Backup}"
        );

    public string NewFolder(string name) => Directory.CreateDirectory(_folder[name]).FullName;

    public string PathOf(char letter, string ending) => Path.Combine(Settings.Store, IdOf(letter) + ending);

    public bool Has(char letter, string ending) => File.Exists(PathOf(letter, ending));

    public BackupEntry Known(char letter) => Api.Current.Backups.Single(backup => backup.Backup == IdOf(letter));

    /// <summary>Replaces the backups in the API's record.</summary>
    public void List(params BackupEntry[] backups) => Api.Change(record => record.With(Owner) with { Backups = backups });

    public DeployedCluster Deploy() => DeploymentFile.Change(Layout, record => record with { Clusters = [Owner.ToDeployed()] }).Clusters[0];

    /// <summary>Deploys the cluster with a scripted HSM.</summary>
    public ScriptedHsmSocket AddHsm()
    {
        var hsm = new HsmRecord(Maker, Cluster, "127.0.0.2", "file", "a");
        DeploymentFile.Change(Layout, record => record with { Clusters = [Owner.ToDeployed()], Hsms = [hsm] });
        Directory.CreateDirectory(Layout.Hsm(hsm.Id));
        File.WriteAllText(Layout.HsmSettings(hsm.Id), "{}");
        File.WriteAllText(Path.Combine(Layout.Hsm(hsm.Id), "cluster.sealed"), "");
        return new(hsm, _folder["hsm.sock"], Layout.ControlSocket(hsm.Id));
    }

    /// <summary>Writes a backup's file into DIR.</summary>
    public BackupEntry Keep(BackupEntry backup, string root = "file")
    {
        File.WriteAllBytes(Regions.PrepareFileOf(backup), ContentOf(backup, root));
        return backup;
    }

    /// <summary>Writes a backup and its manifest into the repository.</summary>
    public BackupEntry Put(BackupEntry backup, DateTimeOffset? arrived = null, byte[]? key = null)
    {
        var content = ContentOf(backup);
        var stored = backup with { Bytes = content.Length, Sha256 = Convert.ToHexStringLower(SHA256.HashData(content)) };
        Write(backup.Backup + ".backup", content, arrived ?? backup.Created);
        Write(backup.Backup + ".json", BackupManifest.Of(stored, MakerKey, key ?? RegionKey).ToJson(), arrived ?? backup.Created);
        return stored;
    }

    public void Announce(char letter, string ending = Notices.Deleting, double daysAgo = 0) => Write(IdOf(letter) + ending, [], Now.AddDays(-daysAgo));

    /// <summary>Changes a stored backup, but not its size or its date. A second call repairs it.</summary>
    public void FlipBit(char letter)
    {
        var file = PathOf(letter, ".backup");
        var content = File.ReadAllBytes(file);
        content[^1] ^= 1;
        Write(Path.GetFileName(file), content, File.GetLastWriteTimeUtc(file));
    }

    public void Write(string name, byte[] content, DateTimeOffset written)
    {
        var file = Path.Combine(Settings.Store, name);
        File.WriteAllBytes(file, content);
        File.SetLastWriteTimeUtc(file, written.UtcDateTime);
    }

    public void Report(ProgressReport value) => Reports.Add(value);

    public void Dispose()
    {
        Api.Dispose();
        _folder.Dispose();
    }
}
