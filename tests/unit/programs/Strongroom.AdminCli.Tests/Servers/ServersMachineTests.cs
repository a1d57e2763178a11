using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.ServiceHost.KmsHosting;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ServersMachineTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1", null, "db/1/a")]
    [InlineData("1", "own", "db/1/a")]
    [InlineData("renamed", "own", "db/renamed/a")]
    [InlineData("1", "other", "db/1/a-earlier")]
    public void Data_key_that_only_the_copy_has_is_kept_once(string storedId, string? stored, string expected)
    {
        var machine = new ServersMachine(new(new Layout(_folder.Path)), "server");

        var kept = machine.KeepSecrets(With(storedId, stored), With("1", "own"));

        Assert.Equal(expected, VaultSecret.Kind.NameOf(Assert.Single(kept.All(VaultSecret.Kind), secret => secret.Ciphertext == "own")));
        Assert.Same(kept, machine.KeepSecrets(kept, With("1", "own")));

        static RecordSet With(string id, string? ciphertext) =>
            RecordSet.Empty.With(VaultSecret.Kind, new VaultSecret("db", id, "key", ciphertext, default, "a"));
    }

    [Fact]
    public void Stopped_machine_that_has_lost_its_copy_refuses_changes()
    {
        var layout = new Layout(_folder.Path);
        var files = new EndpointFiles(layout);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing();
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(new KmsFiles(layout).Folder).FullName, "kms.json"), "{}");
        File.Delete(Path.Combine(files.Folder, DeploymentRecords.FileName));

        Assert.Contains("no copy", Assert.Throws<IdentityException>(files.Identities.EndSessions).Message, StringComparison.Ordinal);
    }
}
