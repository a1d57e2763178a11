using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_ML_KEM, PKCS#11 3.2, 6.68.5; FIPS 203 7.2 and 7.3. The public key encapsulates a new secret of 32 bytes, and the private key recovers
// it. An invalid ciphertext gives a random key that nobody else knows. BouncyCastle computes it.
public sealed class MlKemMechanism() : Mechanism(Ckm.MlKem, "CKM_ML_KEM")
{
    public override MechanismFlags Flags => MechanismFlags.Encapsulate | MechanismFlags.Decapsulate;

    public override KeySizes KeySizes => KeySizes.MlKem;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        type == KeyType.MlKem && objectClass == (use == Use.Encapsulate ? ObjectClass.PublicKey : ObjectClass.PrivateKey);

    // C_EncapsulateKey returns this if the caller only asks for the length.
    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: ParameterSetOf(key!).CiphertextSize, Add: 0, Block: 1, MaxInput: 0);

    protected override int? DefaultKeyLength(in MechanismCall call, KeyMaterial baseKey) => MlKemParameterSet.SecretSize;

    protected override Outcome<SecretBuffer> EncapsulateChecked(KeyMaterial publicKey, out byte[] ciphertext)
    {
        ciphertext = new byte[ParameterSetOf(publicKey).CiphertextSize];
        return MlKem.Encapsulate(ParameterSetOf(publicKey), ((PostQuantumKey)publicKey).PublicKey, ciphertext) is { } secret
            ? secret
            : KeyRefusals.Inconsistent;
    }

    protected override Outcome<SecretBuffer> DecapsulateChecked(KeyMaterial privateKey, ReadOnlySpan<byte> ciphertext) =>
        ciphertext.Length == ParameterSetOf(privateKey).CiphertextSize
            ? MlKem.Decapsulate(ParameterSetOf(privateKey), ((PostQuantumKey)privateKey).Secret, ciphertext)
            : MechanismRefusals.CiphertextLength;

    private static MlKemParameterSet ParameterSetOf(KeyMaterial key) => (MlKemParameterSet)((PostQuantumKey)key).Set;
}
