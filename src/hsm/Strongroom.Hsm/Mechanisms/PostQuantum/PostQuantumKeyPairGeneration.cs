using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

/// <summary>
/// CKM_ML_DSA_KEY_PAIR_GEN (PKCS#11 3.2, 6.67.4; FIPS 204 6.1) and CKM_ML_KEM_KEY_PAIR_GEN (6.68.4; FIPS 203 7.1).
/// CKA_PARAMETER_SET in the public template selects the parameter set. BouncyCastle computes both keys from a random seed.
/// </summary>
public sealed class PostQuantumKeyPairGeneration(ulong number, string name, KeyType type) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.GenerateKeyPair;

    public override KeySizes KeySizes => type == KeyType.MlDsa ? KeySizes.MlDsa : KeySizes.MlKem;

    public override KeyType? GeneratedType => type;

    protected override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var parameterSet = PostQuantumImport.FindSet(type, publicTemplate);
        if (!parameterSet.IsOk)
        {
            return parameterSet.Cause;
        }

        var privateKey = PostQuantumKey.Generate(parameterSet.Value);
        return new KeyPair(new PostQuantumKey(ObjectClass.PublicKey, privateKey.Set, privateKey.PublicKey, secret: null), privateKey);
    }
}
