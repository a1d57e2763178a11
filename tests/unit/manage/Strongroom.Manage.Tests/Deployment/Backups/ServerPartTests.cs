using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class ServerPartTests : IDisposable
{
    private readonly Layout _layout = new(Directory.CreateTempSubdirectory("sr-parts-").FullName);

    public void Dispose() => Directory.Delete(_layout.Root, recursive: true);

    [Theory]
    [InlineData("kms/identity.sealed", true, false)]
    [InlineData("xks/proxy.pem", true, false)]
    [InlineData("endpoint/env", false, false)]
    [InlineData("endpoint/identities.sealed.imported", false, false)]
    [InlineData("kms/root.key.lock", false, false)]
    [InlineData("xks/proxy.p12", false, true)]
    [InlineData("vault/env", false, true)]
    public void File_of_a_server_is_kept_or_declared_or_named_by_doctor(string name, bool isKept, bool isNamed)
    {
        var file = Path.Combine(_layout.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, "");

        Assert.Equal(isKept, ServerPart.All.SelectMany(part => part.KeptIn(_layout)).Contains(file));
        Assert.Equal(isNamed, ServerPart.FindOmitted(_layout).Any(finding => finding.Text.Contains(file, StringComparison.Ordinal)));
    }
}
