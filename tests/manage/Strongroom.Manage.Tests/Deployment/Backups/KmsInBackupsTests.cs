using Strongroom.Deployment;
using Strongroom.Deployment.Kms;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class KmsInBackupsTests : IDisposable
{
    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    private KmsInBackups Kms => new(Layout);

    [Theory]
    [InlineData("kms/first-identity.sealed", true, 2)]
    [InlineData("kms/records/anchor", true, 2)]
    [InlineData("kms/time.json", true, 1)]
    [InlineData("kms/first-identity.sealed", false, 1)]
    public async Task Backup_is_repeated_when_a_needed_file_appears_meanwhile(string name, bool withKms, int expectedAttempts)
    {
        var (backup, attempts) = (Path.Combine(Layout.Root, "backup"), 0);
        Directory.CreateDirectory(Path.Combine(Layout.Root, "kms", "records"));
        PrivateFile.Write(Path.Combine(Layout.Root, "kms", "kms.json"), $$"""{"format":1,"cluster":"{{Cluster.Cluster}}","server":"kms-1"}""");

        var hasFile = await Kms.WriteAsync(Cluster, withKms, backup, parts =>
        {
            attempts++;
            File.Open(backup, FileMode.CreateNew).Dispose();
            File.Create(Path.Combine(Layout.Root, name)).Dispose();
            return Task.FromResult(parts?.Files.Any(file => file.Name == name) == true);
        });

        Assert.Equal((expectedAttempts, expectedAttempts > 1), (attempts, hasFile));
    }

    // A restore was interrupted when the HSM had loaded the backup, but before the KMS's files were in place.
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
