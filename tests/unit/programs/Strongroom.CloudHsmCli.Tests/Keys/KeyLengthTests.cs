using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Tests.Keys;

public sealed class KeyLengthTests
{
    [Theory]
    [InlineData("secp256r1")]
    [InlineData("secp384r1")]
    [InlineData("secp521r1")]
    public void Ec_private_key_is_as_long_as_its_pkcs8(string curve)
    {
        using var key = ECDsa.Create(ECCurve.CreateFromFriendlyName(curve));
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var attributes = new Dictionary<ulong, byte[]>
        {
            [Cka.EcParams] = Curve.Named(curve).Parameters,
            [Cka.EcPoint] = AttributeValue.WithOctetString([4, .. point.X!, .. point.Y!]),
        };

        Assert.Equal(key.ExportPkcs8PrivateKey().Length, LengthOfPrivateKey(attributes));
    }

    [Fact]
    public void Rsa_private_key_has_the_average_length_of_its_pkcs8()
    {
        var attributes = new Dictionary<ulong, byte[]> { [Cka.Modulus] = new byte[256], [Cka.PublicExponent] = [1, 0, 1] };

        Assert.Equal(1218, LengthOfPrivateKey(attributes));
    }

    private static int LengthOfPrivateKey(Dictionary<ulong, byte[]> attributes)
    {
        attributes[Cka.Class] = BitConverter.GetBytes(Cko.PrivateKey);
        return (int)KeyLength.Compute(type => attributes.GetValueOrDefault(type))!;
    }
}
