using System.Text;
using Strongroom.Crypto;
using Strongroom.Kms.Seeds;
using Strongroom.Pkcs11;

namespace Strongroom.Migration.Seeds;

/// <summary>A key in the section <c>hsm</c> of a seed file.</summary>
internal sealed record HsmSeedKey(string Label, string Spec, string? Id = null, string? Owner = null, string? Material = null, string? PrivateKey = null)
{
    private static readonly Dictionary<string, int> AesLengths = new()
    {
        ["AES_128"] = 16,
        ["AES_192"] = 24,
        ["AES_256"] = 32,
    };

    private static IEnumerable<string> Specs =>
        AesLengths.Keys.Concat(KmsKeySpec.All.Where(spec => spec is { ParameterSet: null, Name: not KmsKeySpec.Symmetric }).Select(spec => spec.Name));

    /// <summary>Null for AES.</summary>
    internal KmsKeySpec? Row => KmsKeySpec.Find(Spec);

    internal int? SecretLength => Row is null ? AesLengths[Spec] : Row.SecretLength;

    internal byte[] IdBytes => Id is null ? SHA256.HashData(Encoding.UTF8.GetBytes(Label))[..20] : Convert.FromHexString(Id);

    internal (ulong Type, ulong Generation, ulong[] Uses, ulong[] PublicUses) Kind =>
        Row switch
        {
            null => (Ckk.Aes, Ckm.AesKeyGen, [Cka.Encrypt, Cka.Decrypt], []),
            { SecretLength: not null } => (Ckk.GenericSecret, Ckm.GenericSecretKeyGen, [Cka.Sign, Cka.Verify], []),
            { RsaBits: not null } => (Ckk.Rsa, Ckm.RsaPkcsKeyPairGen, [Cka.Sign, Cka.Decrypt], [Cka.Verify, Cka.Encrypt]),
            { IsEd25519: true } => (Ckk.EcEdwards, Ckm.EcEdwardsKeyPairGen, [Cka.Sign], [Cka.Verify]),
            _ => (Ckk.Ec, Ckm.EcKeyPairGen, [Cka.Sign, Cka.Derive], [Cka.Verify]),
        };

    /// <summary>Returns the bytes of a secret key, or a private key in PKCS#8. Null if the HSM must generate the key.</summary>
    public byte[]? Read() =>
        (Material ?? PrivateKey) is null ? null
        : SecretLength is { } length ? SeedMaterial.ReadSecret(length, Material, PrivateKey)
        : SeedMaterial.Read(Row!, Material, PrivateKey);

    public string? FindFault()
    {
        try
        {
            CryptographicOperations.ZeroMemory(
                Specs.Contains(Spec) ? Read() : throw new FormatException($"\"spec\" must be one of {string.Join(", ", Specs)}")
            );
            return Id is null || (Id.Length % 2 == 0 && Id.All(char.IsAsciiHexDigit)) ? null : $"key '{Label}': \"id\" must be pairs of hexadecimal digits";
        }
        catch (FormatException wrong)
        {
            return $"key '{Label}': {wrong.Message}";
        }
    }

    // The material must not appear in a log.
    public override string ToString() => Label;
}
