using System.Security.Cryptography;

namespace Strongroom.Hsm.Keys;

// Imports RSA keys from templates (PKCS#11 3.2, 6.1.2 and 6.1.3). A private key needs only n, e and d. The other five numbers are
// computed if they are missing, because signing without them would be four times slower.
internal static class RsaImport
{
    private const int MaxNumberLength = 1024;

    // Modulus, public exponent and private exponent.
    private const int RequiredNumbers = 3;

    /// <summary>Whether CloudHSM supports a modulus of this size: 2048 to 4096 in steps of 256, and 8192.</summary>
    public static bool IsSizeAllowed(int bits) => (bits is >= 2048 and <= 4096 && bits % 256 == 0) || bits == 8192;

    // Outside FIPS mode, short public keys (from 1024 bits) can be imported. RSA mechanisms accept them only for
    // verification, which old signatures and certificates need.
    private static bool IsOldSizeAllowed(ObjectClass objectClass, int bits, ClusterMode mode) =>
        objectClass == ObjectClass.PublicKey && mode != ClusterMode.Fips && bits >= Mechanisms.KeySizes.OldRsa.Min && bits < Mechanisms.KeySizes.Rsa.Min;

    /// <summary>The smallest exponent that a generated key can have. In FIPS mode this is the limit for all keys (FIPS 186-5 A.1.1).</summary>
    public const ulong MinApprovedExponent = 65537;

    /// <summary>
    /// Whether a big-endian exponent is odd, is at least <paramref name="smallest"/>, and has at most 8 bytes.
    /// FIPS 186-5 allows 32 bytes, but such exponents are not used in practice and make verification slow.
    /// </summary>
    public static bool IsExponentAllowed(ReadOnlySpan<byte> exponent, ulong smallest)
    {
        var significant = exponent.TrimStart((byte)0);
        ulong value = 0;
        foreach (var octet in significant)
        {
            value = value << 8 | octet;
        }

        return significant.Length <= sizeof(ulong) && value >= smallest && (value & 1) == 1;
    }

    /// <summary>Whether size and exponent of an open key are allowed.</summary>
    public static bool IsAllowed(EvpKey key, ClusterMode mode)
    {
        using var exponent = key.ReadNumber("e");
        exponent.Span.Reverse(); // to big-endian
        return IsSizeAllowed(key.Bits) && IsExponentAllowed(exponent.Span, MinExponentIn(mode));
    }

    public static Outcome<KeyMaterial> FromTemplate(ObjectClass objectClass, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        // A public key has only the first two numbers, n and e.
        var numbers = new SecretBuffer?[objectClass == ObjectClass.PrivateKey ? RsaKey.Numbers.Length : 2];
        try
        {
            for (var index = 0; index < numbers.Length; index++)
            {
                var attribute = RsaKey.Numbers[index].Attribute;
                if (!template.TryFind(attribute, out var value))
                {
                    if (index < RequiredNumbers)
                    {
                        return KeyRefusals.ComponentMissing.On(attribute);
                    }

                    continue;
                }

                var significant = value.TrimStart((byte)0);
                if (significant.IsEmpty || significant.Length > MaxNumberLength)
                {
                    return KeyRefusals.ComponentInvalid.On(attribute);
                }

                numbers[index] = SecretBuffer.CopyOf(significant);
                numbers[index]!.Span.Reverse(); // libcrypto needs little-endian numbers
            }

            return CheckAndOpen(objectClass, template, numbers!, mode);
        }
        finally
        {
            Array.ForEach(numbers, number => number?.Dispose());
        }
    }

    private static Outcome<KeyMaterial> CheckAndOpen(ObjectClass objectClass, ReadOnlySpan<RawAttribute> template, SecretBuffer[] numbers, ClusterMode mode)
    {
        template.TryFind(AttributeType.PublicExponent, out var exponent);
        if (!IsExponentAllowed(exponent, MinExponentIn(mode)))
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.PublicExponent);
        }

        bool isModulusEven = (numbers[0].Span[0] & 1) == 0; // the numbers are little-endian
        if (isModulusEven)
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Modulus);
        }

        // TryComplete fills in the missing numbers. Either prime can be p, so both orders are tried.
        bool isIncomplete = Array.Exists(numbers, number => number is null);
        if (isIncomplete && !TryComplete(numbers, isLargerFirst: true) && !TryComplete(numbers, isLargerFirst: false))
        {
            return KeyRefusals.Inconsistent;
        }

        EvpKey key;
        try
        {
            key =
                objectClass == ObjectClass.PublicKey
                    ? EvpKey.OpenRsaPublic(NumberAt(0), NumberAt(1))
                    : EvpKey.OpenRsaPrivate(NumberAt(0), NumberAt(1), NumberAt(2), NumberAt(3), NumberAt(4), NumberAt(5), NumberAt(6), NumberAt(7));
        }
        catch (CryptoException refused) when (refused is not SecretArenaFullException)
        {
            return KeyRefusals.Inconsistent; // the caller's numbers are invalid; libcrypto has not failed
        }

        if (!IsSizeAllowed(key.Bits) && !IsOldSizeAllowed(objectClass, key.Bits, mode))
        {
            key.Dispose();
            return KeyRefusals.LengthInvalid.On(AttributeType.Modulus);
        }

        if (objectClass == ObjectClass.PrivateKey && !key.IsConsistent())
        {
            key.Dispose();
            return FipsModule.Loaded is null ? KeyRefusals.Inconsistent : KeyRefusals.InconsistentInProvider;
        }

        return new RsaKey(objectClass, key);

        ReadOnlySpan<byte> NumberAt(int index) => numbers[index].Span; // in the order of RsaKey.Numbers
    }

    // Computes the primes and CRT values from n, e and d, the first three numbers, and fills in the missing ones.
    // Returns false if the computation fails, or if a given number differs from the computed one.
    private static bool TryComplete(SecretBuffer?[] numbers, bool isLargerFirst)
    {
        if (RsaFactors.Recover(numbers[0]!.Span, numbers[1]!.Span, numbers[2]!.Span, isLargerFirst) is not { } computed)
        {
            return false;
        }

        var isConsistent = true;
        for (var index = 0; index < computed.Length; index++)
        {
            SecretBuffer? given = numbers[RequiredNumbers + index];
            isConsistent &= given is null || CryptographicOperations.FixedTimeEquals(given.Span, computed[index].Span);
        }

        for (var index = 0; index < computed.Length; index++)
        {
            if (isConsistent && numbers[RequiredNumbers + index] is null)
            {
                numbers[RequiredNumbers + index] = computed[index];
            }
            else
            {
                computed[index].Dispose();
            }
        }

        return isConsistent;
    }

    private static ulong MinExponentIn(ClusterMode mode) => mode == ClusterMode.Fips ? MinApprovedExponent : 3;
}
