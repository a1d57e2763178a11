using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class CustomerAuthorityTests : EmptyDeployment
{
    [Fact]
    public void Cluster_certificate_ends_with_the_ca_until_both_are_renewed()
    {
        var authority = new CustomerAuthority(At("ca"));
        authority.CreateMissing(Now, "first");
        authority.CreateMissing(Now, "second");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();

        var first = Put("first.crt", authority.SignCluster(request, [], Now.AddYears(4)));
        var renewed = Put("renewed.crt", authority.Renew(Text(first), [], Now.AddYears(5)));

        using var certificate = X509Certificate2.CreateFromPem(Text(renewed));
        Assert.Equal(("CN=cluster", "CN=first"), (certificate.Subject, certificate.Issuer));
        Assert.Equal(key.ExportSubjectPublicKeyInfo(), certificate.PublicKey.ExportSubjectPublicKeyInfo());
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("ca")));
        Assert.False(certificate.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.Equal(Now.AddYears(15), CertificateDates.ReadChainExpiry(authority.CertificateFile));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(authority.CertificateFile));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(authority.KeyFile));
        var both = Put("both.crt", Text(first) + Text(renewed));
        Assert.Equal(Now.AddYears(10), CertificateDates.ReadChainExpiry(both));
        Assert.Equal(Now.AddYears(15), CertificateDates.ReadLastExpiry(both));
        Assert.Equal(Now.AddYears(5).AddMinutes(-5), CertificateDates.ReadChainStart(both));
        Assert.Null(CertificateDates.ReadChainExpiry(At("missing")));
    }

    [Fact]
    public void Cluster_certificate_is_for_servers_and_valid_within_its_ca()
    {
        var authority = new CustomerAuthority(At("ca"));
        Put("ca/customerCA.key", "left by an interrupted command");
        Assert.False(authority.Exists || authority.HasCertificate);
        authority.CreateMissing(Now, "CA");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();

        using var issuer = X509Certificate2.CreateFromPem(authority.ReadCertificate());
        using var issued = X509Certificate2.CreateFromPem(authority.SignCluster(request, [], Now.AddYears(-1)));

        Assert.Equal((Now.AddMinutes(-5).UtcDateTime, Now.AddYears(9).UtcDateTime), (issued.NotBefore.ToUniversalTime(), issued.NotAfter.ToUniversalTime()));
        Assert.Equal(key.ExportSubjectPublicKeyInfo(), issued.PublicKey.ExportSubjectPublicKeyInfo());
        Assert.Equal(X509KeyUsageFlags.DigitalSignature, issued.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages);
        Assert.Equal("1.3.6.1.5.5.7.3.1", issued.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages[0].Value);
        Assert.True(issued.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier.HasValue);
        Assert.Equal(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, issuer.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages);
        Assert.True(issuer.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(authority.CertificateFile));

        File.SetUnixFileMode(Put(authority.KeyFile, key.ExportPkcs8PrivateKeyPem()), PrivateFile.Everyone);
        authority.ProtectKey();
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(authority.KeyFile));
        Refused("can't be opened", () => authority.SignCluster(request, [], Now));
    }

    [Fact]
    public void Renew_works_with_an_RSA_CA_and_does_not_shorten_it()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var own = request.CreateSelfSigned(Now, Now.AddYears(30));
        using var cluster = new TestAuthority("cluster");
        var authority = new CustomerAuthority(At("ca"));
        Put(authority.CertificateFile, own.ExportCertificatePem());
        Put(authority.KeyFile, key.ExportPkcs8PrivateKeyPem());

        using var renewed = X509Certificate2.CreateFromPem(authority.Renew(cluster.Pem, [], Now));

        Assert.Equal(("CN=cluster", "CN=own"), (renewed.Subject, renewed.Issuer));
        Assert.Equal(own.ExportCertificatePem(), authority.ReadCertificate());
    }

    [Fact]
    public void Signing_and_renewing_need_the_key_and_its_passphrase()
    {
        var authority = new CustomerAuthority(At("ca"));
        authority.CreateMissing(Now, "CA");
        using var key = ECDsa.Create();
        key.ImportFromPem(Text(authority.KeyFile));
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);
        Put(authority.KeyFile, key.ExportEncryptedPkcs8PrivateKeyPem("secret", protection));
        var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();

        var first = authority.SignCluster(request, "secret"u8, Now);
        var renewed = Put("renewed.crt", authority.Renew(first, "secret"u8, Now.AddYears(1)));

        Assert.Equal(Now.AddYears(11), CertificateDates.ReadChainExpiry(renewed));
        Refused(authority.KeyFile, () => authority.Renew(first, "wrong"u8, Now));
        File.Delete(authority.KeyFile);
        Assert.Equal((false, true), (authority.Exists, authority.HasCertificate));
    }
}
