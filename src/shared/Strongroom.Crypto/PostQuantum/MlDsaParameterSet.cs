using Org.BouncyCastle.Crypto.Parameters;

namespace Strongroom.Crypto;

/// <summary>A parameter set of ML-DSA (FIPS 204, tables 1 and 2; object identifiers from RFC 9881).</summary>
public sealed class MlDsaParameterSet : PostQuantumParameterSet
{
    /// <summary>The longest context string in bytes (FIPS 204 5.2).</summary>
    public const int LongestContext = 255;

    private MlDsaParameterSet(byte number, string name, string oid, int publicKeySize, int privateKeySize, int signatureSize, MLDsaParameters parameters)
        : base(number, name, oid, publicKeySize, privateKeySize)
    {
        SignatureSize = signatureSize;
        Parameters = parameters;
    }

    public static MlDsaParameterSet MlDsa44 { get; } = new(1, "ML-DSA-44", "0609608648016503040311", 1312, 2560, 2420, MLDsaParameters.ml_dsa_44);

    public static MlDsaParameterSet MlDsa65 { get; } = new(2, "ML-DSA-65", "0609608648016503040312", 1952, 4032, 3309, MLDsaParameters.ml_dsa_65);

    public static MlDsaParameterSet MlDsa87 { get; } = new(3, "ML-DSA-87", "0609608648016503040313", 2592, 4896, 4627, MLDsaParameters.ml_dsa_87);

    public static IReadOnlyList<MlDsaParameterSet> All { get; } = [MlDsa44, MlDsa65, MlDsa87];

    public override int SeedSize => 32;

    /// <summary>Length of a signature, in bytes.</summary>
    public int SignatureSize { get; }

    /// <summary>Length in bytes of the shortest hash that is as strong as the signatures: 32, 48 or 64 (FIPS 204 5.4).</summary>
    public int ShortestHash => 16 * (Number + 1);

    internal MLDsaParameters Parameters { get; }

    public override byte[]? PublicKeyOf(ReadOnlySpan<byte> secret) => NativePublicKeyOf(secret) ?? Open(secret)?.GetPublicKeyEncoded();

    public override bool IsPublicKey(ReadOnlySpan<byte> key) => IsNativePublicKey(key) || OpenPublic(key) is not null;

    internal MLDsaPrivateKeyParameters? Open(ReadOnlySpan<byte> secret) =>
        OpenInBouncyCastle(secret, Parameters, MLDsaPrivateKeyParameters.FromSeed, MLDsaPrivateKeyParameters.FromEncoding);

    internal MLDsaPublicKeyParameters? OpenPublic(ReadOnlySpan<byte> key) =>
        NativePostQuantumKey.MayFallBack && key.Length == PublicKeySize
            ? TryDecode(key.ToArray(), bytes => MLDsaPublicKeyParameters.FromEncoding(Parameters, bytes))
            : null;

    private protected override byte[]? ExpandInBouncyCastle(ReadOnlySpan<byte> secret) => Open(secret)?.GetEncoded();
}
