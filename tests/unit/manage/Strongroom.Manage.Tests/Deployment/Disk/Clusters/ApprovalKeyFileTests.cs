using System.Security.Cryptography;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ApprovalKeyFileTests : EmptyDeployment
{
    [Fact]
    public void Open_asks_for_passphrases_only_until_one_fits_and_clears_them()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        var file = Put("alice.key", key.ExportEncryptedPkcs8PrivateKeyPem("right"u8, protection));
        byte[][] wrong =
        [
            [.. "wrong"u8],
        ];
        byte[][] forms =
        [
            [.. "other"u8],
            [.. "right"u8],
        ];
        using var plain = ApprovalKeyFile.Open(Put("plain.key", key.ExportECPrivateKeyPem()));

        using var opened = ApprovalKeyFile.Open(file, () => wrong, () => forms, () => throw new InvalidOperationException("asked again"));

        Assert.Equal(plain.PublicKey.ToArray(), opened.PublicKey.ToArray());
        Assert.All(wrong.Concat(forms), passphrase => Assert.Equal(new byte[5], passphrase));
        Refused("The passphrase does not open", () => ApprovalKeyFile.Open(file, () => wrong));
    }

    [Fact]
    public void Open_says_why_a_file_cannot_be_used()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);

        Refused("There is no file", () => ApprovalKeyFile.Open(At("missing")));
        Refused("too large", () => ApprovalKeyFile.Open(Put("large", new string('a', 65537))));
        Refused("has no private key", () => ApprovalKeyFile.Open(Put("public", key.ExportSubjectPublicKeyInfoPem())));
        Refused("can't be used", () => ApprovalKeyFile.Open(Put("damaged", PemEncoding.WriteString("EC PRIVATE KEY", new byte[9]))));
    }

    [Fact]
    public void Open_finds_the_key_after_other_blocks_in_the_largest_file()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var text = $"{PemEncoding.WriteString("EC PARAMETERS", new byte[9])}\n{key.ExportECPrivateKeyPem()}\n";

        using var padded = ApprovalKeyFile.Open(Put("padded", text.PadRight(65536, '\n')));
        using var plain = ApprovalKeyFile.Open(Put("plain", key.ExportPkcs8PrivateKeyPem()));

        Assert.Equal(plain.PublicKey.ToArray(), padded.PublicKey.ToArray());
        Refused("older format", () => ApprovalKeyFile.Open(Put("ssh", PemEncoding.WriteString("OPENSSH PRIVATE KEY", new byte[9]))));
    }

    [Fact]
    public void Open_accepts_an_RSA_key_in_PKCS1_only_without_encryption()
    {
        using var key = RSA.Create(2048);
        var pem = key.ExportRSAPrivateKeyPem();
        var headers = $"\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,{new string('0', 32)}\n";
        var encrypted = Put("encrypted", pem.Insert(pem.IndexOf('\n', StringComparison.Ordinal), headers));

        using var older = ApprovalKeyFile.Open(Put("older", pem));
        using var plain = ApprovalKeyFile.Open(Put("plain", key.ExportPkcs8PrivateKeyPem()));

        Assert.Equal(plain.PublicKey.ToArray(), older.PublicKey.ToArray());
        Refused("older format", () => ApprovalKeyFile.Open(encrypted));
    }

    [Fact]
    public void Create_encrypts_the_key_with_600000_iterations_in_a_new_private_folder()
    {
        ApprovalKeyFile.Create(At("keys/alice.key"), "passphrase"u8);

        var pem = Text("keys/alice.key");
        Assert.StartsWith("-----BEGIN ENCRYPTED PRIVATE KEY-----", pem, StringComparison.Ordinal);
        var der = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        Assert.Contains($"0203{600_000:X6}", Convert.ToHexString(der), StringComparison.Ordinal); // INTEGER, 3 bytes
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("keys/alice.key")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("keys")));
    }

    [Fact]
    public void Open_advises_to_convert_an_EC_key_with_the_older_encryption()
    {
        var pem = PemEncoding.WriteString("EC PRIVATE KEY", new byte[48]);
        var headers = $"\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,{new string('0', 32)}\n";
        var file = Put("encrypted", pem.Insert(pem.IndexOf('\n', StringComparison.Ordinal), headers));

        var refusal = Assert.Throws<RefusalException>(() => ApprovalKeyFile.Open(file));

        Assert.Equal($"openssl pkcs8 -topk8 -in {file} -out new.key", refusal.Remedy);
    }
}
