using Strongroom.Deployment;
using Strongroom.Deployment.Kms;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>A restore was interrupted when the HSM had loaded the backup, but before the KMS's files were in place.</summary>
public sealed class KmsInBackupsTests : IDisposable
{
    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    private KmsInBackups Kms => new(Layout);

    [Fact]
    public void Install_keeps_the_users_of_the_backup_when_an_endpoint_was_created_meanwhile()
    {
        Write(Kms.Arrival, "endpoint", "restored users");
        Write(Kms.Arrival, "kms", "restored records");
        Write(Layout.Root, "endpoint", "new users");

        for (var repeated = 0; repeated < 2; repeated++)
        {
            Assert.Equal(Problem.KmsInTheWay, Assert.Throws<DeploymentException>(() => Kms.Install(Cluster, null, TimeProvider.System)).Problem);
            Assert.Equal("restored users", Read(Kms.Arrival, "endpoint"));
            Assert.Equal("restored records", Read(Kms.Arrival, "kms"));
            Assert.Equal("new users", Read(Layout.Root, "endpoint"));
        }
    }

    public void Dispose() => _folder.Dispose();

    private static void Write(string root, string folder, string text) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(root, folder)).FullName, "file"), text);

    private static string Read(string root, string folder) => File.ReadAllText(Path.Combine(root, folder, "file"));
}
