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
        Assert.Contains("renew-roots", Assert.Throws<RefusalException>(() => roots.Certify(request, [], Start.AddYears(21))).Message, StringComparison.Ordinal);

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
        new EndpointSetup(layout, new TestClock(Start)).Run();
        var clientsHave = File.ReadAllText(files.Authority);

        new EndpointSetup(layout, new TestClock(now)).Certify(null);

        Assert.True(IsValid(File.ReadAllText(files.Certificate), File.ReadAllText(files.Authority), now.AddYears(9)));
        Assert.Equal(days < 3650, IsValid(File.ReadAllText(files.Certificate), clientsHave, now));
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
