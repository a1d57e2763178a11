using System.Formats.Asn1;
using System.Security.Cryptography;
using Strongroom.Migration.Tokens;

namespace Strongroom.Manage.Tests.Migration;

public sealed class ObjectSampleTests
{
    [Theory]
    [InlineData("1.3.132.0.33")]
    [InlineData("1.2.840.10045.3.1.7")]
    [InlineData("1.3.132.0.34")]
    [InlineData("1.3.132.0.35")]
    [InlineData("1.3.132.0.10")]
    public void One_signature_finds_the_point_of_an_EC_key(string curve)
    {
        using var key = ECDsa.Create(ECCurve.CreateFromValue(curve));
        var (hash, point, parameters) = (RandomNumberGenerator.GetBytes(28), key.ExportParameters(false).Q, new AsnWriter(AsnEncodingRules.DER));
        parameters.WriteObjectIdentifier(curve);
        Assert.Contains(
            Convert.ToHexString([4, .. point.X!, .. point.Y!]),
            ObjectSample.RecoverPublicPoints(parameters.Encode(), hash, key.SignHash(hash)).Results
        );
    }
}
