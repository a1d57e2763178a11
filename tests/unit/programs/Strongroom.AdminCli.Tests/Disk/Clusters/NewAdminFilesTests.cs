using System.Security.Cryptography;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.AdminCli.Tests.Disk.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class NewAdminFilesTests : IDisposable
{
    private readonly IdleFolder _folder = new();
    private readonly NewAdminFiles _files = new("Bob");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("password", 0)]
    [InlineData("passphrase", 1)]
    public async Task Existing_key_stays_and_its_passphrase_is_asked_only_when_the_password_fails(string encryptedWith, int questions)
    {
        using var existing = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var pem = existing.ExportEncryptedPkcs8PrivateKeyPem(encryptedWith, new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1));
        await File.WriteAllTextAsync("bob.key", pem, TestContext.Current.CancellationToken);
        var password = "password"u8.ToArray();
        var asked = 0;

        var result = await _files.UseKeyAsync(password, Ask, _ => Task.FromResult("used"));

        Assert.Equal(("used", questions), (result, asked));
        Assert.Equal("password"u8.ToArray(), password);
        Assert.Equal(pem, await File.ReadAllTextAsync("bob.key", TestContext.Current.CancellationToken));

        byte[][] Ask()
        {
            asked++;
            return ["passphrase"u8.ToArray()];
        }
    }

    [Fact]
    public async Task New_key_is_discarded_when_another_has_appeared_meanwhile()
    {
        await Assert.ThrowsAsync<IOException>(() => _files.UseKeyAsync("password"u8.ToArray(), () => [], _ => CreateOtherAsync()));

        Assert.Equal("other", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(".", "bob*")), TestContext.Current.CancellationToken));

        static async Task<bool> CreateOtherAsync()
        {
            await File.WriteAllTextAsync("bob.key", "other", TestContext.Current.CancellationToken);
            return true;
        }
    }
}
