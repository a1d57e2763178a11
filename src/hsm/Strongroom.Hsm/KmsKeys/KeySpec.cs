using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>How the HSM generates and recognises the material of a <see cref="KmsKeySpec"/>.</summary>
/// <param name="Fits">Whether imported key material is of this type.</param>
internal sealed record KeySpec(KmsKeySpec Row, ObjectClass Class, KeyType Type, Predicate<KeyMaterial> Fits, Func<KeyMaterial> Generate)
{
    public const string EncryptDecrypt = KmsKeySpec.EncryptDecrypt;

    private static readonly byte[] F4 = [1, 0, 1];

    private static readonly KeySpec[] All = [.. KmsKeySpec.All.Select(Of)];

    public string Name => Row.Name;

    /// <summary>Whether a cluster in FIPS mode can create such keys. False for a curve that is not approved.</summary>
    public bool IsApproved { get; private init; } = true;

    public static KeySpec? Find(string name) => Array.Find(All, spec => spec.Name == name);

    private static KeySpec Of(KmsKeySpec row) =>
        row switch
        {
            { SecretLength: { } length } => Secret(row, row.Name == KmsKeySpec.Symmetric ? KeyType.Aes : KeyType.GenericSecret, length),
            { RsaBits: { } bits } => Private(row, KeyType.Rsa, key => key.Bits == bits, () => new RsaKey(ObjectClass.PrivateKey, EvpKey.GenerateRsa(bits, F4))),
            { Curve: { } curve } => Ec(row, curve),
            { IsEd25519: true } => Private(row, KeyType.EcEdwards, _ => true, () => new RawKey(ObjectClass.PrivateKey, EvpKey.GenerateRaw(RawCurve.Ed25519))),
            { ParameterSet: { } set } => PostQuantum(row, set is MlDsaParameterSet ? KeyType.MlDsa : KeyType.MlKem, set),
            _ => throw new InvalidOperationException($"The key spec {row.Name} does not describe its material."),
        };

    private static KeySpec Secret(KmsKeySpec row, KeyType type, int length) =>
        new(row, ObjectClass.SecretKey, type, key => key.Bits == 8 * length, () => new SecretKey(type, SecretBuffer.Random(length)));

    private static KeySpec Private(KmsKeySpec row, KeyType type, Predicate<KeyMaterial> fits, Func<KeyMaterial> generate) =>
        new(row, ObjectClass.PrivateKey, type, fits, generate);

    private static KeySpec Ec(KmsKeySpec row, EcCurve curve) =>
        Private(row, KeyType.Ec, key => key is EcKey ec && ec.Curve == curve, () => new EcKey(ObjectClass.PrivateKey, EvpKey.GenerateEc(curve))) with
        {
            IsApproved = curve.Approved,
        };

    private static KeySpec PostQuantum(KmsKeySpec row, KeyType type, PostQuantumParameterSet set) =>
        Private(row, type, key => key is PostQuantumKey postQuantum && postQuantum.Set == set, () => PostQuantumKey.Generate(set));
}
