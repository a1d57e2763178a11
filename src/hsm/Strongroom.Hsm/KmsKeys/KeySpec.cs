using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>How the HSM generates and recognises the material of a <see cref="KmsKeySpec"/>.</summary>
/// <param name="Fits">Whether imported key material is of this type.</param>
internal sealed record KeySpec(KmsKeySpec Row, ObjectClass Class, KeyType Type, Predicate<KeyMaterial> Fits, Func<KeyMaterial> Generate)
{
    public const string EncryptDecrypt = KmsKeySpec.EncryptDecrypt;

    private static readonly byte[] Exponent65537 = [1, 0, 1];

    private static readonly KeySpec[] All = [.. KmsKeySpec.All.Select(FromRow)];

    public string Name => Row.Name;

    /// <summary>Whether a cluster in FIPS mode can create such keys. False for a curve that is not approved.</summary>
    public bool IsApproved { get; private init; } = true;

    public static KeySpec? Find(string name) => Array.Find(All, spec => spec.Name == name);

    private static KeySpec FromRow(KmsKeySpec row) =>
        row switch
        {
            { SecretLength: { } length } => ForSecretKey(row, row.Name == KmsKeySpec.Symmetric ? KeyType.Aes : KeyType.GenericSecret, length),
            { RsaBits: { } bits } => ForPrivateKey(
                row,
                KeyType.Rsa,
                fits: key => key.Bits == bits,
                generate: () => new RsaKey(ObjectClass.PrivateKey, EvpKey.GenerateRsa(bits, Exponent65537))
            ),
            { Curve: { } curve } => ForEcKey(row, curve),
            { IsEd25519: true } => ForPrivateKey(
                row,
                KeyType.EcEdwards,
                fits: _ => true,
                generate: () => new RawKey(ObjectClass.PrivateKey, EvpKey.GenerateRaw(RawCurve.Ed25519))
            ),
            { ParameterSet: { } set } => ForPostQuantumKey(row, set is MlDsaParameterSet ? KeyType.MlDsa : KeyType.MlKem, set),
            _ => throw new InvalidOperationException($"The key spec {row.Name} does not describe its material."),
        };

    private static KeySpec ForSecretKey(KmsKeySpec row, KeyType type, int length) =>
        new(row, ObjectClass.SecretKey, type, key => key.Bits == 8 * length, () => new SecretKey(type, SecretBuffer.Random(length)));

    private static KeySpec ForPrivateKey(KmsKeySpec row, KeyType type, Predicate<KeyMaterial> fits, Func<KeyMaterial> generate) =>
        new(row, ObjectClass.PrivateKey, type, fits, generate);

    private static KeySpec ForEcKey(KmsKeySpec row, EcCurve curve) =>
        ForPrivateKey(
            row,
            KeyType.Ec,
            fits: key => key is EcKey ec && ec.Curve == curve,
            generate: () => new EcKey(ObjectClass.PrivateKey, EvpKey.GenerateEc(curve))
        ) with
        {
            IsApproved = curve.Approved,
        };

    private static KeySpec ForPostQuantumKey(KmsKeySpec row, KeyType type, PostQuantumParameterSet set) =>
        ForPrivateKey(row, type, fits: key => key is PostQuantumKey postQuantum && postQuantum.Set == set, generate: () => PostQuantumKey.Generate(set));
}
