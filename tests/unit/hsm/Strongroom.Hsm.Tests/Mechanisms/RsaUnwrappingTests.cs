using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.Rsa;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>PKCS#1 v1.5 unwrapping must never reveal whether the padding was right (Bleichenbacher's attack).</summary>
public sealed class RsaUnwrappingTests
{
    private static readonly Mechanism Pkcs = MechanismCatalog.Find(0x1)!;
    private static readonly RsaKey Public = (RsaKey)TestKeys.Rsa.Public;

    // RFC 8017, section 7.2.2: wrong first byte, wrong type, a zero among the first eight padding bytes, no zero at all, and a message with
    // an impossible key length.
    public static TheoryData<string, byte[]> Malformed =>
        new()
        {
            { "first byte", Block(1, 2, 3 + 8, 32) },
            { "type", Block(0, 1, 3 + 8, 32) },
            { "short padding", Block(0, 2, 5, 32) },
            { "no end", Block(0, 2, -1, 32) },
            { "length of no key", Block(0, 2, 256 - 20, 32) },
            { "empty", Block(0, 2, 255, 32) },
        };

    public static TheoryData<string, byte[]> WellFormed => new() { { "16 bytes", Block(0, 2, 255 - 16, 32) }, { "32 bytes", Block(0, 2, 255 - 32, 32) } };

    [Theory]
    [InlineData(16)]
    [InlineData(24)]
    [InlineData(32)]
    public void Unwrap_works_with_and_without_CKA_VALUE_LEN(int length)
    {
        FipsProvider.SkipUnless(isApproved: false);
        using var key = TestKeys.Secret(KeyType.Aes, RandomNumberGenerator.GetBytes(length));
        var wrapped = Pkcs.Wrap(new MechanismCall(1), Public, key, ClusterMode.NonFips).Value.Bytes.ToArray();
        Assert.Equal(key.Value.ToArray(), Unwrap(wrapped, new KeyTarget(ObjectClass.SecretKey, KeyType.Aes)));
        Assert.Equal(key.Value.ToArray(), Unwrap(wrapped, new KeyTarget(ObjectClass.SecretKey, KeyType.Aes, length)));
    }

    [Theory]
    [MemberData(nameof(Malformed))]
    public void Malformed_ciphertext_always_unwraps_to_the_same_random_key(string what, byte[] block)
    {
        var wrapped = Encrypt(block);
        foreach (
            var target in new KeyTarget[]
            {
                new(ObjectClass.SecretKey, KeyType.Aes),
                new(ObjectClass.SecretKey, KeyType.Aes, 32),
                new(ObjectClass.SecretKey, KeyType.Des3),
            }
        )
        {
            var first = Unwrap(wrapped, target);
            Assert.Equal(first, Unwrap(wrapped, target));
            Assert.True(SecretKey.IsLengthValid(target.Type, first.Length), what);
            Assert.Equal(target.Length ?? first.Length, first.Length);
            Assert.NotEqual(first, Unwrap(Encrypt(Block(1, 2, 11, 32)), target));
        }
    }

    // After wrong padding, a random secret key can replace the real one, but a private key can't be invented. So the HSM refuses, with the
    // same code and text for wrong padding and for a wrong structure.
    [Theory]
    [MemberData(nameof(Malformed))]
    public void Every_invalid_private_key_gets_the_same_refusal(string what, byte[] block)
    {
        FipsProvider.SkipUnless(isApproved: false);
        var target = new KeyTarget(ObjectClass.PrivateKey, KeyType.Ec);
        var wrapped = Pkcs.Wrap(new MechanismCall(1), Public, TestKeys.P256.Private, ClusterMode.NonFips).Value.Bytes.ToArray();
        using var back = Pkcs.Unwrap(new MechanismCall(1), TestKeys.Rsa.Private, wrapped, target, ClusterMode.NonFips).Value;
        using (var expected = TestKeys.P256.Private.Encode())
        using (var actual = back.Encode())
        {
            Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());
        }

        using var noise = TestKeys.Secret(KeyType.GenericSecret, RandomNumberGenerator.GetBytes(138));
        var wellPadded = Pkcs.Wrap(new MechanismCall(1), Public, noise, ClusterMode.NonFips).Value.Bytes.ToArray();
        var wrongStructure = Pkcs.Unwrap(new MechanismCall(1), TestKeys.Rsa.Private, wellPadded, target, ClusterMode.NonFips).Cause;
        Assert.Equal(Rv.WrappedKeyInvalid, wrongStructure!.Rv);
        Assert.True(wrongStructure == Pkcs.Unwrap(new MechanismCall(1), TestKeys.Rsa.Private, Encrypt(block), target, ClusterMode.NonFips).Cause, what);
    }

    [Fact]
    public void Substitute_keys_have_valid_key_lengths()
    {
        var lengths = Enumerable
            .Range(0, 60)
            .Select(_ => Unwrap(Encrypt(Block(1, 2, 11, 32)), new KeyTarget(ObjectClass.SecretKey, KeyType.Aes)).Length)
            .Distinct();
        Assert.Equal([16, 24, 32], lengths.Order());
    }

    [Theory]
    [MemberData(nameof(Malformed))]
    [MemberData(nameof(WellFormed))]
    public void Results_of_several_templates_agree_in_the_same_way_for_any_padding(string what, byte[] block)
    {
        FipsProvider.SkipUnless(isApproved: false);
        var wrapped = Encrypt(block);
        var decryption = new RsaPkcsImplicitRejection();
        var message = TestKeys.Must(decryption, Use.Decrypt, new(decryption.Number), TestKeys.Rsa.Private, wrapped);
        byte[][] results =
        [
            message,
            .. from type in new[] { KeyType.Aes, KeyType.GenericSecret }
            from length in new int?[] { null, 16, 24, 32 }
            select Unwrap(wrapped, new(ObjectClass.SecretKey, type, length)),
        ];

        Assert.True(message.Length == 0 || message.SequenceEqual(Unwrap(wrapped, new(ObjectClass.SecretKey, KeyType.GenericSecret))), what);
        foreach (var one in results)
        {
            Assert.All(results, other => Assert.Equal(one.Length == other.Length, one.Take(16).SequenceEqual(other.Take(16))));
        }
    }

    private static byte[] Unwrap(byte[] wrapped, KeyTarget target)
    {
        using var key = Pkcs.Unwrap(new MechanismCall(1), TestKeys.Rsa.Private, wrapped, target, ClusterMode.NonFips).Value;
        return ((SecretKey)key).Value.ToArray();
    }

    private static byte[] Encrypt(byte[] block)
    {
        var output = new byte[256];
        Assert.True(Public.Evp.TryEncrypt(RsaEncryption.Raw, block, output));
        return output;
    }

    // Returns an encoded message of 256 random bytes. The bits of "fill" are set in each byte, so the only zero is the one at "end", which
    // ends the padding.
    private static byte[] Block(byte first, byte type, int end, byte fill)
    {
        var block = RandomNumberGenerator.GetBytes(256);
        for (var index = 0; index < block.Length; index++)
        {
            block[index] |= fill;
        }

        (block[0], block[1]) = (first, type);
        if (end >= 0)
        {
            block[end] = 0;
        }

        return block;
    }
}
