using System.Buffers;

namespace Strongroom.Hsm.Keys;

/// <summary>
/// An ML-DSA or ML-KEM key. A private key is stored as its seed, from which everything else is computed. If the seed is unknown, the
/// expanded key is stored.
/// </summary>
/// <param name="publicKey">The public key in the encoding of the standard.</param>
/// <param name="secret">The seed or the expanded key, of which this object takes ownership. Null for a public key.</param>
public sealed class PostQuantumKey(ObjectClass objectClass, PostQuantumParameterSet set, byte[] publicKey, SecretBuffer? secret) : KeyMaterial
{
    public override ObjectClass Class => objectClass;

    public override KeyType Type => set is MlDsaParameterSet ? KeyType.MlDsa : KeyType.MlKem;

    /// <summary>Length of the public key, which C_GetMechanismInfo uses.</summary>
    public override int Bits => 8 * set.PublicKeySize;

    public PostQuantumParameterSet Set => set;

    internal byte[] PublicKey => publicKey;

    /// <summary>The seed or the expanded key. Valid while the caller has a reference.</summary>
    internal ReadOnlySpan<byte> Secret => secret is null ? throw new InvalidOperationException("A public key has no secret.") : secret.Span;

    /// <summary>Returns the parameter set that a value of CKA_PARAMETER_SET means for this key type, or null.</summary>
    public static PostQuantumParameterSet? FindSet(KeyType type, ulong number) => SetsOf(type).FirstOrDefault(set => set.Number == number);

    internal static IEnumerable<PostQuantumParameterSet> SetsOf(KeyType type) => type == KeyType.MlDsa ? MlDsaParameterSet.All : MlKemParameterSet.All;

    /// <summary>Generates a private key from a random seed, and tests it.</summary>
    internal static PostQuantumKey Generate(PostQuantumParameterSet set)
    {
        using SecretBuffer seed = SecretBuffer.Random(set.SeedSize);
        byte[] publicKey = set.PublicKeyOf(seed.Span)!;
        PairwiseConsistency.Test(set, seed.Span, publicKey);
        return new PostQuantumKey(ObjectClass.PrivateKey, set, publicKey, seed.Move());
    }

    public override SecretBuffer Encode()
    {
        using var publicPart = SecretBuffer.CopyOf(publicKey);
        return secret is null ? KeyEncoding.Write(Class, Type, set.Number, publicPart) : KeyEncoding.Write(Class, Type, set.Number, secret, publicPart);
    }

    public override Outcome<SecretBuffer> EncodeForWrapping() => secret is null ? KeyRefusals.NotWrappable : PostQuantumPkcs8.Write(set, secret.Span);

    public override RawAttribute[] PublicAttributes()
    {
        RawAttribute number = NumberAttribute(AttributeType.ParameterSet, set.Number);
        var info = new RawAttribute(AttributeType.PublicKeyInfo, PostQuantumPkcs8.SubjectPublicKeyInfo(set, publicKey));
        return secret is null ? [number, new RawAttribute(AttributeType.Value, publicKey), info] : [number, info];
    }

    public override RawAttribute[] ComponentsOfPublicKey() => [.. PublicAttributes(), new RawAttribute(AttributeType.Value, publicKey)];

    public override Outcome Read(AttributeType type, IBufferWriter<byte> output)
    {
        // Every private key has CKA_VALUE, its expanded form. It has CKA_SEED only if it is stored as a seed.
        bool isStoredAsSeed = secret is not null && secret.Length == set.SeedSize;
        bool isComponent = type == AttributeType.Value || (type == AttributeType.Seed && isStoredAsSeed);
        if (secret is null || !isComponent)
        {
            return KeyRefusals.NoSuchComponent.On(type);
        }

        using var component = type == AttributeType.Seed ? SecretBuffer.CopyOf(secret.Span) : set.Expand(secret.Span);
        output.Write(component.Span);
        return Outcome.Ok;
    }

    /// <inheritdoc cref="AsymmetricKey.CheckValue"/>
    public override byte[]? CheckValue() => AsymmetricKey.CheckValueOf(PostQuantumPkcs8.SubjectPublicKeyInfo(set, publicKey));

    protected override void Clear() => secret?.Dispose();
}
