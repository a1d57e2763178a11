namespace Strongroom.Hsm.Keys;

// Imports ML-DSA and ML-KEM keys from templates (PKCS#11 3.2, 6.67 and 6.68). The template of a private key contains the seed, the expanded key, or both. If it
// contains both, they must match.
internal static class PostQuantumImport
{
    /// <summary>Returns the parameter set in CKA_PARAMETER_SET.</summary>
    public static Outcome<PostQuantumParameterSet> FindSet(KeyType type, ReadOnlySpan<RawAttribute> template)
    {
        var number = template.FindNumber(AttributeType.ParameterSet);
        if (!number.IsOk)
        {
            return number.Cause;
        }

        return PostQuantumKey.FindSet(type, (ulong)number.Value) is { } set ? set : KeyRefusals.ParameterSetUnknown.On(AttributeType.ParameterSet);
    }

    public static Outcome<KeyMaterial> FromTemplate(ObjectClass objectClass, KeyType type, ReadOnlySpan<RawAttribute> template)
    {
        var parameterSet = FindSet(type, template);
        if (!parameterSet.IsOk)
        {
            return parameterSet.Cause;
        }

        var hasValue = template.TryFind(AttributeType.Value, out var value);
        var hasSeed = template.TryFind(AttributeType.Seed, out var seed);
        if (!hasValue && !hasSeed)
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.Value);
        }

        if (objectClass == ObjectClass.PublicKey)
        {
            return parameterSet.Value.IsPublicKey(value)
                ? new PostQuantumKey(ObjectClass.PublicKey, parameterSet.Value, value.ToArray(), secret: null)
                : KeyRefusals.ComponentInvalid.On(AttributeType.Value);
        }

        if (hasSeed && seed.Length != parameterSet.Value.SeedSize)
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Seed);
        }

        if (hasValue && value.Length != parameterSet.Value.PrivateKeySize)
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Value);
        }

        if (TryCreatePrivateKey(parameterSet.Value, seed, value) is { } key)
        {
            return key;
        }

        return hasSeed ? KeyRefusals.Inconsistent.On(AttributeType.Seed) : KeyRefusals.ComponentInvalid.On(AttributeType.Value);
    }

    /// <summary>Creates a private key from its seed, its expanded form, or both. Returns null if invalid.</summary>
    public static PostQuantumKey? TryCreatePrivateKey(PostQuantumParameterSet set, ReadOnlySpan<byte> seed, ReadOnlySpan<byte> expanded)
    {
        bool seedFits = seed.IsEmpty || seed.Length == set.SeedSize;
        bool expandedFits = expanded.IsEmpty || expanded.Length == set.PrivateKeySize;
        var secret = seed.IsEmpty ? expanded : seed;
        if (!seedFits || !expandedFits || secret.IsEmpty)
        {
            return null;
        }

        bool isConsistent = seed.IsEmpty || expanded.IsEmpty || DoesSeedExpandTo(set, seed, expanded);
        return isConsistent && set.PublicKeyOf(secret) is { } publicKey
            ? new PostQuantumKey(ObjectClass.PrivateKey, set, publicKey, SecretBuffer.CopyOf(secret))
            : null;
    }

    private static bool DoesSeedExpandTo(PostQuantumParameterSet set, ReadOnlySpan<byte> seed, ReadOnlySpan<byte> expanded)
    {
        using var computed = set.Expand(seed);
        return System.Security.Cryptography.CryptographicOperations.FixedTimeEquals(computed.Span, expanded);
    }
}
