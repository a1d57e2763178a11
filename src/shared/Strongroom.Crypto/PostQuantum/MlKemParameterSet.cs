using Org.BouncyCastle.Crypto.Parameters;

namespace Strongroom.Crypto;

/// <summary>A parameter set of ML-KEM (FIPS 203, tables 2 and 3).</summary>
public sealed class MlKemParameterSet : PostQuantumParameterSet
{
    /// <summary>Length of the shared secret, in bytes.</summary>
    public const int SecretSize = 32;

    private MlKemParameterSet(byte number, string name, string oid, int publicKeySize, int privateKeySize, int ciphertextSize, MLKemParameters parameters)
        : base(number, name, oid, publicKeySize, privateKeySize)
    {
        CiphertextSize = ciphertextSize;
        Parameters = parameters;
    }

    public static MlKemParameterSet MlKem512 { get; } = new(1, "ML-KEM-512", "0609608648016503040401", 800, 1632, 768, MLKemParameters.ml_kem_512);

    public static MlKemParameterSet MlKem768 { get; } = new(2, "ML-KEM-768", "0609608648016503040402", 1184, 2400, 1088, MLKemParameters.ml_kem_768);

    public static MlKemParameterSet MlKem1024 { get; } = new(3, "ML-KEM-1024", "0609608648016503040403", 1568, 3168, 1568, MLKemParameters.ml_kem_1024);

    public static IReadOnlyList<MlKemParameterSet> All { get; } = [MlKem512, MlKem768, MlKem1024];

    public override int SeedSize => 64;

    /// <summary>Length of a ciphertext, in bytes.</summary>
    public int CiphertextSize { get; }

    internal MLKemParameters Parameters { get; }

    public override byte[]? PublicKeyOf(ReadOnlySpan<byte> secret) => NativePublicKeyOf(secret) ?? Open(secret)?.GetPublicKeyEncoded();

    public override bool IsPublicKey(ReadOnlySpan<byte> key) => IsNativePublicKey(key) || OpenPublic(key) is not null;

    internal MLKemPrivateKeyParameters? Open(ReadOnlySpan<byte> secret) =>
        OpenInBouncyCastle(secret, Parameters, MLKemPrivateKeyParameters.FromSeed, MLKemPrivateKeyParameters.FromEncoding);

    internal MLKemPublicKeyParameters? OpenPublic(ReadOnlySpan<byte> key) =>
        NativePostQuantumKey.MayFallBack && key.Length == PublicKeySize
            ? TryDecode(key.ToArray(), bytes => MLKemPublicKeyParameters.FromEncoding(Parameters, bytes))
            : null;

    private protected override byte[]? ExpandInBouncyCastle(ReadOnlySpan<byte> secret) => Open(secret)?.GetEncoded();
}
