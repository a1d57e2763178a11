using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Crypto;
using Strongroom.KeyFiles;
using Strongroom.Kms.Seeds;
using Strongroom.Pkcs11;

namespace Strongroom.Migration.Seeds;

/// <summary>A key in the section <c>hsm</c> of a seed file.</summary>
internal sealed record HsmSeedKey(
    string Label,
    string Spec,
    string? Id = null,
    string? Owner = null,
    string? Material = null,
    string? PrivateKey = null,
    string[]? Uses = null,
    string? Certificate = null
)
{
    private static readonly Dictionary<string, ulong> UseNames = new()
    {
        ["encrypt"] = Cka.Encrypt,
        ["decrypt"] = Cka.Decrypt,
        ["sign"] = Cka.Sign,
        ["verify"] = Cka.Verify,
        ["wrap"] = Cka.Wrap,
        ["unwrap"] = Cka.Unwrap,
        ["derive"] = Cka.Derive,
    };

    private static readonly Dictionary<string, int> AesLengths = new()
    {
        ["AES_128"] = 16,
        ["AES_192"] = 24,
        ["AES_256"] = 32,
    };

    private static IEnumerable<string> Specs =>
        AesLengths.Keys.Concat(KmsKeySpec.All.Where(spec => spec is { ParameterSet: null, Name: not KmsKeySpec.Symmetric }).Select(spec => spec.Name));

    /// <summary>Null for AES.</summary>
    internal KmsKeySpec? KmsSpec => KmsKeySpec.Find(Spec);

    internal int? SecretLength => KmsSpec is null ? AesLengths[Spec] : KmsSpec.SecretLength;

    /// <summary>Null for a key pair that gets its id from its public key.</summary>
    internal byte[]? IdBytes =>
        (Id, SecretLength) switch
        {
            (not null, _) => Convert.FromHexString(Id),
            (_, not null) => SHA256.HashData(Encoding.UTF8.GetBytes(Label))[..20],
            _ => null,
        };

    internal (ulong Type, ulong Generation, ulong[] Uses, ulong[] PublicUses) Kind =>
        KmsSpec switch
        {
            null => (Ckk.Aes, Ckm.AesKeyGen, [Cka.Encrypt, Cka.Decrypt], []),
            { SecretLength: not null } => (Ckk.GenericSecret, Ckm.GenericSecretKeyGen, [Cka.Sign, Cka.Verify], []),
            { RsaBits: not null } => (Ckk.Rsa, Ckm.RsaPkcsKeyPairGen, [Cka.Sign, Cka.Decrypt], [Cka.Verify, Cka.Encrypt]),
            { IsEd25519: true } => (Ckk.EcEdwards, Ckm.EcEdwardsKeyPairGen, [Cka.Sign], [Cka.Verify]),
            _ => (Ckk.Ec, Ckm.EcKeyPairGen, [Cka.Sign, Cka.Derive], [Cka.Verify]),
        };

    private string[] PossibleUses =>
        Kind.Type switch
        {
            Ckk.Aes => [.. UseNames.Keys],
            Ckk.Rsa => [.. UseNames.Keys.Except(["derive"])],
            Ckk.EcEdwards => ["sign", "verify"],
            _ => ["sign", "verify", "derive"],
        };

    /// <summary>Returns the attributes for the uses of the public key, or of the private or secret key.</summary>
    public IEnumerable<(ulong Type, bool IsOn)> UsesOf(bool publicKey)
    {
        if (Uses is null)
        {
            return (publicKey ? Kind.PublicUses : Kind.Uses).Select(type => (type, true));
        }

        // A secret key has all uses. In a key pair, each use belongs either to the public or to the private key.
        static bool IsPublicUse(string use) => use is "encrypt" or "verify" or "wrap";
        bool Applies(string use) => SecretLength is not null || IsPublicUse(use) == publicKey;
        return PossibleUses.Where(Applies).Select(use => (UseNames[use], Uses.Contains(use)));
    }

    /// <summary>Returns the bytes of a secret key, or a private key in PKCS#8. Null if the HSM must generate the key.</summary>
    public byte[]? ReadMaterial()
    {
        if ((Material ?? PrivateKey) is null)
        {
            return null;
        }

        return SecretLength is { } length ? SeedMaterial.ReadSecret(length, Material, PrivateKey) : SeedMaterial.Read(KmsSpec!, Material, PrivateKey);
    }

    public string? FindFault()
    {
        try
        {
            if (!Specs.Contains(Spec))
            {
                throw new FormatException($"\"spec\" must be one of {string.Join(", ", Specs)}");
            }

            CryptographicOperations.ZeroMemory(ReadMaterial()); // Throws if the material is not valid.
            if (Uses?.Except(PossibleUses).Any() == true)
            {
                throw new FormatException($"\"uses\" can have only {string.Join(", ", PossibleUses)}");
            }

            CheckCertificate();
            var isIdValid = Id is null || (Id.Length % 2 == 0 && Id.All(char.IsAsciiHexDigit));
            return isIdValid ? null : $"key '{Label}': \"id\" must be pairs of hexadecimal digits";
        }
        catch (FormatException wrong)
        {
            return $"key '{Label}': {wrong.Message}";
        }
    }

    private void CheckCertificate()
    {
        if (Certificate is null)
        {
            return;
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(Certificate);
            var privateKey = PrivateKey ?? throw new FormatException("a \"certificate\" needs its \"private_key\"");
            using var key = FileKey.FromText(privateKey, Kind.Type);
            if (!certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.PublicKey))
            {
                throw new FormatException("the certificate belongs to another key");
            }
        }
        catch (CryptographicException wrong)
        {
            throw new FormatException("\"certificate\" is not a certificate in PEM", wrong);
        }
    }

    // The material must not appear in a log.
    public override string ToString() => Label;
}
