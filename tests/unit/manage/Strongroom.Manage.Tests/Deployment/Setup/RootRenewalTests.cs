using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Manage.Tests.Deployment.Setup;

public sealed class RootRenewalTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData(19)]
    [InlineData(25)]
    public void Renewed_roots_certify_again_and_still_prove_their_earlier_certificates(int years)
    {
        var (roots, now) = (new CeremonyRoots(_folder.Path), Start.AddYears(years));
        roots.Create("Example", [], Start);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = new CertificateRequest("CN=HSM", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
        var earlier = roots.Certify(request, [], Start);
        Assert.Contains(
            "ceremony renew",
            Assert.Throws<RefusalException>(() => roots.Certify(request, [], Start.AddYears(21))).Message,
            StringComparison.Ordinal
        );

        roots.Renew([], now);

        var renewed = roots.Certify(request, [], now);
        Assert.True(IsValid(earlier.Owner, roots.Certificate(RootKind.Owner), Start.AddYears(1)));
        Assert.True(IsValid(renewed.Owner, roots.Certificate(RootKind.Owner), now.AddYears(9)));
        Assert.True(IsValid(renewed.Manufacturer, roots.Certificate(RootKind.Manufacturer), now.AddYears(9)));
    }

    [Theory]
    [InlineData(3600)]
    [InlineData(5000)]
    public void Endpoint_gets_a_certificate_for_ten_years_before_and_after_the_end_of_its_CA(int days)
    {
        var (layout, now) = (new Layout(_folder.Path), Start.AddDays(days));
        var files = new EndpointFiles(layout);
        new EndpointSetup(layout, new TestClock(Start)).CreateIfMissing();
        var clientsHave = File.ReadAllText(files.Authority);

        new EndpointSetup(layout, new TestClock(now)).Certify(null);

        Assert.True(IsValid(File.ReadAllText(files.Certificate), File.ReadAllText(files.Authority), now.AddYears(9)));
        Assert.Equal(days < 3650, IsValid(File.ReadAllText(files.Certificate), clientsHave, now));
    }

    [Fact]
    public void Only_a_root_is_extended_and_it_keeps_its_start_but_not_its_authority_key_id()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=root", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(new byte[] { 1 }));
        using var root = request.CreateSelfSigned(Start, Start.AddDays(1));
        using var issued = new CertificateRequest("CN=issued", key, HashAlgorithmName.SHA256).Create(
            root,
            Start,
            Start.AddDays(1),
            CertificateSerial.Generate()
        );
        using var issuedWithKey = issued.CopyWithPrivateKey(key);

        using var renewed = X509Certificate2.CreateFromPem(RootRenewal.Extend(root, Start.AddDays(9)));

        Assert.Equal((root.NotBefore, Start.AddDays(9).UtcDateTime), (renewed.NotBefore, renewed.NotAfter.ToUniversalTime()));
        Assert.IsType<X509BasicConstraintsExtension>(Assert.Single(renewed.Extensions));
        Assert.Matches("^[4-7][0-9A-F]{31}$", renewed.SerialNumber);
        Assert.Throws<RefusalException>(() => RootRenewal.Extend(issuedWithKey, Start.AddDays(9)));
    }

    [Fact]
    public void Root_with_an_RSA_key_is_extended_and_still_proves_its_certificates()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=root", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = request.CreateSelfSigned(Start, Start.AddDays(2));
        var other = new CertificateRequest("CN=issued", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var issued = other.Create(root, Start, Start.AddDays(2), CertificateSerial.Generate());

        var renewed = RootRenewal.Extend(root, Start.AddDays(9));

        Assert.True(IsValid(issued.ExportCertificatePem(), renewed, Start.AddDays(1)));
    }

    public void Dispose() => _folder.Dispose();

    private static bool IsValid(string certificate, string root, DateTimeOffset at)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationTime = at.UtcDateTime,
        };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(root);
        using var checkedOne = X509Certificate2.CreateFromPem(certificate);
        return chain.Build(checkedOne);
    }
}
