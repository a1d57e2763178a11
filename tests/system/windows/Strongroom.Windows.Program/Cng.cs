using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Strongroom.Windows.Program;

namespace Strongroom.Windows;

/// <summary>Uses the key storage provider through .NET's own classes.</summary>
internal static class Cng
{
    private static readonly CngProvider Provider = new("CloudHSM Key Storage Provider");
    private static readonly HashAlgorithmName Sha256 = HashAlgorithmName.SHA256;
    private static readonly HashAlgorithmName[] Hashes = [HashAlgorithmName.SHA1, Sha256, HashAlgorithmName.SHA384, HashAlgorithmName.SHA512];
    private static readonly RSASignaturePadding[] Paddings = [RSASignaturePadding.Pkcs1, RSASignaturePadding.Pss];
    private static readonly int[] Curves = [256, 384, 521];

    public static CngKey Open(string name) => CngKey.Open(name, Provider);

    public static void Rsa_signs()
    {
        var parameters = new CngKeyCreationParameters
        {
            Provider = Provider,
            KeyUsage = CngKeyUsages.Signing,
            ExportPolicy = CngExportPolicies.None,
        };
        parameters.Parameters.Add(new CngProperty("Length", BitConverter.GetBytes(3072), CngPropertyOptions.None));
        using var rsa = new RSACng(CngKey.Create(CngAlgorithm.Rsa, "rsa", parameters));
        Require(rsa.KeySize == 3072);
        foreach (HashAlgorithmName hash in Hashes)
        {
            foreach (RSASignaturePadding padding in Paddings)
            {
                byte[] signature = rsa.SignData(Message, hash, padding);
                Require(rsa.VerifyData(Message, signature, hash, padding) && !rsa.VerifyData(Message[1..], signature, hash, padding));
                File.WriteAllBytes($"rsa.{hash}.{padding}", signature);
            }
        }

        File.WriteAllText("rsa.csr", new CertificateRequest("CN=rsa", rsa, Sha256, RSASignaturePadding.Pkcs1).CreateSigningRequestPem());
    }

    public static void Rsa_decrypts_with_a_key_from_the_cli()
    {
        using var rsa = new RSACng(Open("cli"));
        foreach (
            (string file, RSAEncryptionPadding padding) in new[] { ("cli.oaep", RSAEncryptionPadding.OaepSHA256), ("cli.pkcs1", RSAEncryptionPadding.Pkcs1) }
        )
        {
            Require(rsa.Decrypt(File.ReadAllBytes(file), padding).SequenceEqual(Message));
            Require(rsa.Decrypt(rsa.Encrypt(Message, padding), padding).SequenceEqual(Message));
        }
    }

    public static void Ecdsa_signs()
    {
        foreach (int bits in Curves)
        {
            using var ecdsa = new ECDsaCng(Create($"ECDSA_P{bits}", $"ecdsa{bits}"));
            byte[] signature = ecdsa.SignData(Message, HashAlgorithmName.SHA512);
            Require(ecdsa.VerifyData(Message, signature, HashAlgorithmName.SHA512) && !ecdsa.VerifyData(Message, signature, Sha256));
            File.WriteAllText($"ecdsa{bits}.csr", new CertificateRequest("CN=ecdsa", ecdsa, HashAlgorithmName.SHA384).CreateSigningRequestPem());
        }
    }

    public static void Ecdh_derives()
    {
        foreach (int bits in Curves)
        {
            using var ecdh = new ECDiffieHellmanCng(Create($"ECDH_P{bits}", $"ecdh{bits}"));
            byte[] own = ecdh.Key.Export(CngKeyBlobFormat.EccPublicBlob);
            byte[] blob = [.. own[..8], .. File.ReadAllBytes($"peer{bits}.der")[^(own.Length - 8)..]]; // the same header, with the peer's point
            using var peer = CngKey.Import(blob, CngKeyBlobFormat.EccPublicBlob, Provider);
            using ECDiffieHellmanPublicKey other = ECDiffieHellmanCngPublicKey.FromByteArray(blob, CngKeyBlobFormat.EccPublicBlob);
            byte[] derived =
            [
                .. ecdh.DeriveRawSecretAgreement(other),
                .. ecdh.DeriveKeyMaterial(peer),
                .. ecdh.DeriveKeyFromHash(other, HashAlgorithmName.SHA384, Message, [.. "end"u8]),
                .. ecdh.DeriveKeyFromHmac(other, Sha256, [.. "key"u8]),
                .. ecdh.DeriveKeyFromHmac(other, Sha256, hmacKey: null),
                .. ecdh.DeriveKeyTls(other, [.. "label"u8], new byte[64]),
            ];
            File.WriteAllBytes($"ecdh{bits}.derived", derived);
        }
    }

    public static void Keys_are_temporary_or_stored_until_deleted()
    {
        using CngKey temporary = Create("ECDSA_P256", null);
        using CngKey stored = Create("ECDSA_P256", "stored");
        Require(temporary is { IsEphemeral: true, KeyName: null });
        Require(stored is { IsEphemeral: false, KeyName: "stored", UIPolicy.ProtectionLevel: CngUIProtectionLevels.None } && stored.Provider == Provider);
        Require(CngKey.Exists("stored", Provider));
        stored.Delete();
        Require(!CngKey.Exists("stored", Provider));
    }

    private static CngKey Create(string algorithm, string? name) =>
        CngKey.Create(new CngAlgorithm(algorithm), name, new CngKeyCreationParameters { Provider = Provider });
}
