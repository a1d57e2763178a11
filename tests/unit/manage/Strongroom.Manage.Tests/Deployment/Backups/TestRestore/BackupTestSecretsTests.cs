using Strongroom.Deployment.Backups.TestRestore;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

public sealed class BackupTestSecretsTests
{
    [Fact]
    public void Dispose_clears_the_secrets()
    {
        var secrets = new BackupTestSecrets { RootsPassphrase = [1], UserPassword = [2] };
        secrets.Admins.Add(new("anna", new byte[] { 3 }, default));
        secrets.Admins.Add(new("bert", new byte[] { 4 }, default));

        secrets.Dispose();

        Assert.Equal(new byte[1], secrets.RootsPassphrase);
        Assert.Equal(new byte[1], secrets.UserPassword);
        Assert.All(secrets.Admins, admin => Assert.Equal(new byte[1], admin.Password.ToArray()));
    }
}
