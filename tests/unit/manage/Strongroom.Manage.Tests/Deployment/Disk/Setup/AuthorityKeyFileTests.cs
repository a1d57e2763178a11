using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class AuthorityKeyFileTests : EmptyDeployment
{
    [Fact]
    public void Replace_changes_the_target_of_a_link_and_keeps_its_mode()
    {
        File.SetUnixFileMode(Put("vault/key", "old"), UnixFileMode.UserRead);
        Put("vault/key.passphrase.new", "left by a killed command");
        File.CreateSymbolicLink(At("link"), At("vault/key"));

        new AuthorityKeyFile(At("link")).Replace("new");

        Assert.Equal(("new", "key", UnixFileMode.UserRead), (Text("vault/key"), Names("vault"), File.GetUnixFileMode(At("vault/key"))));
    }

    [Fact]
    public void EncryptAgain_needs_an_encrypted_key_and_one_form_of_its_passphrase()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        byte[][] forms = ["other"u8.ToArray(), "present"u8.ToArray()];
        var next = "next"u8.ToArray();
        var file = new AuthorityKeyFile(Put("key", key.ExportPkcs8PrivateKeyPem()));
        Refused("Neither the present nor the new passphrase opens", () => file.EncryptAgain(forms, next));
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        Put("key", key.ExportEncryptedPkcs8PrivateKeyPem("present"u8, protection));

        Assert.StartsWith("-----BEGIN ENCRYPTED", file.EncryptAgain(forms, next), StringComparison.Ordinal);
    }
}
