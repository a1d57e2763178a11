using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

/// <summary>Gives each test a temporary DIR. Paths are absolute, or relative to DIR.</summary>
public abstract class EmptyDeployment : IDisposable
{
    protected const string ClusterA = "cluster-aaaaaaaaaaa";
    protected const string ClusterB = "cluster-bbbbbbbbbbb";
    protected const string HsmA = "hsm-aaaaaaaaaaa";
    protected const string HsmB = "hsm-bbbbbbbbbbb";

    private readonly TemporaryDirectory _folder = new();

    protected EmptyDeployment()
    {
        Layout = new Layout(_folder.Path);
        Layout.Create();
        Directory.CreateDirectory(Layout.Cluster(Deployed.Id));
    }

    protected static DateTimeOffset Now => new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    protected static DeployedCluster Deployed => new(ClusterA, "FIPS", Now);
    protected static HsmRecord First => new(HsmA, ClusterA, "127.0.0.2", "file", "a");
    protected static HsmRecord Second => new(HsmB, ClusterA, "127.0.0.3", "file", "b");
    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;
    protected Layout Layout { get; }

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static void Refused(string reason, Action action) =>
        Assert.Contains(reason, Assert.Throws<RefusalException>(action).Message, StringComparison.Ordinal);

    protected static BackupEntry Entry(string id, string region) => new(id, "111122223333", region, ClusterA, "hsm2m.medium", "FIPS", default, Now);

    protected string At(string path) => _folder[path];

    protected bool Has(string path) => Path.Exists(At(path));

    protected string Text(string path) => File.ReadAllText(At(path));

    /// <summary>Returns the sorted names in a folder, separated by spaces.</summary>
    protected string Names(string folder) =>
        string.Join(' ', new DirectoryInfo(At(folder)).GetFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal));

    /// <summary>Writes a file, creates its folders, and returns its absolute path.</summary>
    protected string Put(string path, string text = "")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(path))!);
        File.WriteAllText(At(path), text);
        return At(path);
    }

    protected void PutBackup(string path, string hsm) => Put(path, $"strongroom-backup 1 {ClusterA} {hsm} FIPS file 2030-01-01T00:00:00Z\n");

    protected void Deploy(params HsmRecord[] hsms) => DeploymentFile.Change(Layout, record => record with { Clusters = [Deployed], Hsms = hsms });
}
