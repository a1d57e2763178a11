using System.Buffers;

namespace Strongroom.Hsm.Keys;

/// <summary>An RSA key. A private key always has its factors, so it has the eight numbers of PKCS#11.</summary>
public sealed class RsaKey(ObjectClass objectClass, EvpKey evp) : AsymmetricKey(objectClass, evp)
{
    /// <summary>The numbers of a private key, in the order in which they are stored. A public key has only the first two.</summary>
    internal static readonly (AttributeType Attribute, string Name)[] Numbers =
    [
        (AttributeType.Modulus, "n"),
        (AttributeType.PublicExponent, "e"),
        (AttributeType.PrivateExponent, "d"),
        (AttributeType.Prime1, "rsa-factor1"),
        (AttributeType.Prime2, "rsa-factor2"),
        (AttributeType.Exponent1, "rsa-exponent1"),
        (AttributeType.Exponent2, "rsa-exponent2"),
        (AttributeType.Coefficient, "rsa-coefficient1"),
    ];

    public override KeyType Type => KeyType.Rsa;

    /// <summary>Length of the modulus, in bytes.</summary>
    public int Size => (Bits + 7) / 8;

    /// <summary>Whether a big-endian number is less than the modulus. Both must have the same length.</summary>
    internal bool IsBelowModulus(ReadOnlySpan<byte> number)
    {
        using var modulus = ReadBigEndian("n", Size);
        return number.SequenceCompareTo(modulus.Span) < 0;
    }

    /// <summary>Whether 1 &lt; number &lt; modulus - 1. It is big-endian, and at most as long as the modulus.</summary>
    internal bool IsInSafeRange(ReadOnlySpan<byte> number)
    {
        using var limit = ReadBigEndian("n", Size);
        limit.Span[^1] ^= 1; // subtracts 1, because a modulus is odd
        var significant = number.TrimStart((byte)0);
        bool isAboveOne = significant.Length > 1 || significant is [> 1];
        return isAboveOne && (significant.Length < limit.Length || significant.SequenceCompareTo(limit.Span) < 0);
    }

    public override SecretBuffer Encode()
    {
        var numbers = new SecretBuffer?[IsPrivate ? Numbers.Length : 2]; // a public key has only n and e
        try
        {
            for (var index = 0; index < numbers.Length; index++)
            {
                numbers[index] = Evp.ReadNumber(Numbers[index].Name);
            }

            return KeyEncoding.Write(Class, Type, curve: 0, numbers!);
        }
        finally
        {
            Array.ForEach(numbers, number => number?.Dispose());
        }
    }

    public override RawAttribute[] PublicAttributes() =>
        [
            ReadPublicNumber(AttributeType.Modulus, "n"),
            NumberAttribute(AttributeType.ModulusBits, Bits),
            ReadPublicNumber(AttributeType.PublicExponent, "e"),
            new RawAttribute(AttributeType.PublicKeyInfo, Evp.SubjectPublicKeyInfo()),
        ];

    public override Outcome Read(AttributeType type, IBufferWriter<byte> output)
    {
        foreach (var (attribute, name) in Numbers.AsSpan(0, IsPrivate ? Numbers.Length : 2)) // public: only n and e
        {
            if (attribute == type)
            {
                using var number = ReadBigEndian(name);
                output.Write(number.Span);
                return Outcome.Ok;
            }
        }

        return KeyRefusals.NoSuchComponent.On(type);
    }
}
