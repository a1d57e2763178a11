using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

/// <summary>The family of key pair generations for ML-DSA and ML-KEM. Both keys are computed from a random seed.</summary>
public abstract class PostQuantumKeyPairGeneration : Mechanism
{
    public sealed override MechanismFlags Flags => MechanismFlags.GenerateKeyPair;

    protected sealed override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var named = PostQuantumImport.FindSet(GeneratedType!.Value, publicTemplate);
        if (!named.IsOk)
        {
            return named.Cause;
        }

        var set = named.Value;
        using var seed = SecretBuffer.Random(set.SeedSize);
        var publicKey = set.PublicKeyOf(seed.Span)!;
        PairwiseConsistency.Test(set, seed.Span, publicKey);
        return new KeyPair(
            new PostQuantumKey(ObjectClass.PublicKey, set, publicKey, null),
            new PostQuantumKey(ObjectClass.PrivateKey, set, publicKey, seed.Move())
        );
    }
}
