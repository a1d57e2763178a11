using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms.Tests;

/// <summary>The CA that the endpoints of several KMS servers share.</summary>
public sealed class SharedAuthorityTests
{
    [Theory]
    [InlineData(true, 20, true)]
    [InlineData(true, 5, false)]
    [InlineData(false, 20, false)]
    public void Shared_CA_is_replaced_only_by_a_renewal_with_the_same_key(bool hasSameKey, int years, bool replaces)
    {
        using var shared = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        Assert.Equal(replaces, AuthorityGeneration.Replaces(Authority(hasSameKey ? shared : other, years), Authority(shared, 10)));
    }

    private static string Authority(ECDsa key, int years)
    {
        using var certificate = new CertificateRequest("CN=CA", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(years)
        );
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
