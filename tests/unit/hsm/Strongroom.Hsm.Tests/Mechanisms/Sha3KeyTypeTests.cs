using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>HMAC with SHA-3 accepts the key types of PKCS#11 3.0, and those of the draft that earlier releases followed.</summary>
public sealed class Sha3KeyTypeTests
{
    [Theory]
    [InlineData(0x2B6, 0x36, 0x33)]
    [InlineData(0x2B1, 0x37, 0x34)]
    [InlineData(0x2C1, 0x38, 0x35)]
    [InlineData(0x2D1, 0x39, 0x36)]
    public void HMAC_accepts_the_standard_and_the_earlier_key_type(ulong number, ulong standard, ulong earlier)
    {
        var mechanism = MechanismCatalog.Find(number)!;
        var expected = Mac(KeyType.GenericSecret);
        Assert.Equal(expected, Mac((KeyType)standard));
        Assert.Equal(expected, Mac((KeyType)earlier));

        using var other = TestKeys.Secret(KeyType.Sha256Hmac, new byte[32]);
        Assert.Equal(Rv.KeyTypeInconsistent, TestKeys.Try(mechanism, Use.Sign, new MechanismCall(number), other, [1], null, out _));

        byte[] Mac(KeyType type)
        {
            using var key = TestKeys.Secret(type, new byte[32]);
            return TestKeys.Must(mechanism, Use.Sign, new MechanismCall(number), key, "abc"u8.ToArray());
        }
    }
}
