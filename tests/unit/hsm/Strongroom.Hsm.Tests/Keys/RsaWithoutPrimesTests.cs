using System.Buffers;
using System.Numerics;
using System.Security.Cryptography;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Keys;

/// <summary>A template of an RSA private key needs only n, e and d (PKCS#11 3.2, 6.1.3).</summary>
public sealed class RsaWithoutPrimesTests
{
    private static readonly RSAParameters Key = Generate();
    private static readonly BigInteger N = Number(Key.Modulus),
        E = Number(Key.Exponent),
        D = Number(Key.D),
        Larger = BigInteger.Max(Number(Key.P), Number(Key.Q)),
        Smaller = N / Larger;

    // Some programs compute d modulo (p - 1)(q - 1), others modulo the least common multiple.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Import_computes_the_other_five_numbers(bool isLongExponent)
    {
        var lambda = (Larger - 1) * (Smaller - 1) / BigInteger.GreatestCommonDivisor(Larger - 1, Smaller - 1);
        using var key = Import(N, (D % lambda) + (isLongExponent ? lambda : 0)).Value;
        Assert.All(Others(Larger, Smaller), number => Assert.Equal(number.Value, Read(key, number.Type)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(4)]
    public void Import_keeps_the_order_of_the_primes_that_a_given_number_implies(int index)
    {
        var numbers = Others(Smaller, Larger);
        using var key = Import(N, D, numbers[index]).Value;
        Assert.All(numbers, number => Assert.Equal(number.Value, Read(key, number.Type)));
    }

    [Fact]
    public void Import_refuses_numbers_that_are_not_one_key()
    {
        Assert.All((BigInteger[])[1, 2, D + 2, N - 1, N, N * N], d => Assert.Equal(Rv.AttributeValueInvalid, Import(N, d).Rv));
        Assert.All((BigInteger[])[1, 3, 15, N + 2, Larger, Larger * Larger], n => Assert.Equal(Rv.AttributeValueInvalid, Import(n, (D % n) + 1).Rv));
        Assert.All(Others(Larger, Smaller), number => Assert.Equal(Rv.AttributeValueInvalid, Import(N, D, (number.Type, number.Value + 2)).Rv));
        Assert.Equal(Rv.AttributeValueInvalid, Import(N, D, (AttributeType.Prime1, Larger), (AttributeType.Prime2, Larger)).Rv);
    }

    private static (AttributeType Type, BigInteger Value)[] Others(BigInteger p, BigInteger q) =>
        [
            (AttributeType.Prime1, p),
            (AttributeType.Prime2, q),
            (AttributeType.Exponent1, D % (p - 1)),
            (AttributeType.Exponent2, D % (q - 1)),
            (AttributeType.Coefficient, BigInteger.ModPow(q, p - 2, p)),
        ];

    private static Outcome<KeyMaterial> Import(BigInteger n, BigInteger d, params (AttributeType Type, BigInteger Value)[] more)
    {
        (AttributeType Type, BigInteger Value)[] numbers =
        [
            (AttributeType.Modulus, n),
            (AttributeType.PublicExponent, E),
            (AttributeType.PrivateExponent, d),
            .. more,
        ];
        return KeyImport.FromTemplate(
            ObjectClass.PrivateKey,
            KeyType.Rsa,
            [.. numbers.Select(number => new RawAttribute(number.Type, number.Value.ToByteArray(isUnsigned: true, isBigEndian: true)))]
        );
    }

    private static BigInteger Read(KeyMaterial key, AttributeType type)
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(key.Read(type, output).IsOk);
        return Number(output.WrittenSpan);
    }

    private static BigInteger Number(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    private static RSAParameters Generate()
    {
        using var rsa = RSA.Create(2048);
        return rsa.ExportParameters(includePrivateParameters: true);
    }
}
