using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class AuthorityPassphraseTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly byte[] Old = [.. "old secret"u8],
        New = [.. "new secret"u8];
    private readonly TemporaryDirectory _folder = new();
    private readonly CeremonyRoots _roots;
    private readonly CustomerAuthority _customer;

    public AuthorityPassphraseTests()
    {
        AuthorityKeyFile.Protection = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        (_roots, _customer) = (new(_folder.Path), new(_folder.Path));
        _roots.Create("Example", Old, Now);
    }

    [Fact]
    public void Repeating_an_interrupted_change_gives_all_keys_the_new_passphrase()
    {
        _customer.CreateMissing(Now, "Example", Old);
        var obstacle = Directory.CreateDirectory(_roots.KeyFile(RootKind.Manufacturer) + ".passphrase.new");
        Assert.Throws<UnauthorizedAccessException>(() => Change(Old, New));
        obstacle.Delete();
        Assert.Throws<RefusalException>(() => _roots.Check(Old));

        Change(Old, New);

        _roots.Check(New);
        X509Certificate2.CreateFromEncryptedPemFile(_customer.CertificateFile, "new secret", _customer.KeyFile).Dispose();
        var changed = ReadFiles();
        Change(Old, New);
        Assert.Equal(changed, ReadFiles());
    }

    [Theory]
    [InlineData("wrong", "old secret")]
    [InlineData("old secret", "another")]
    [InlineData("new secret", "old secret")]
    public void Nothing_changes_unless_the_present_passphrase_opens_all_keys(string present, string ofCustomer)
    {
        _customer.CreateMissing(Now, "Example", Encoding.UTF8.GetBytes(ofCustomer));
        var before = ReadFiles();

        Assert.Throws<RefusalException>(() => Change(Encoding.UTF8.GetBytes(present), New));

        Assert.Equal(before, ReadFiles());
    }

    [Fact]
    public void Nothing_changes_while_another_command_changes_the_keys()
    {
        _customer.CreateMissing(Now, "Example", Old);

        using (UnfinishedRoots.Lock(_folder.Path))
        {
            Assert.StartsWith("Another command", Assert.Throws<RefusalException>(() => Change(Old, New)).Message);
        }

        _roots.Check(Old);
    }

    [Fact]
    public void New_passphrase_must_differ_from_each_form_of_the_present_one()
    {
        var passphrase = new AuthorityPassphrase(_folder.Path, null);

        var refusal = Assert.Throws<RefusalException>(() => passphrase.Change([Old, New], New, ProgressReport.Ignored));

        Assert.StartsWith("The new passphrase is the same", refusal.Message);
    }

    public void Dispose() => _folder.Dispose();

    private void Change(byte[] present, byte[] next) => new AuthorityPassphrase(_folder.Path, _customer).Change([present], next, ProgressReport.Ignored);

    private string[] ReadFiles() => [.. Directory.GetFiles(_folder.Path).Order().Select(File.ReadAllText)];
}
