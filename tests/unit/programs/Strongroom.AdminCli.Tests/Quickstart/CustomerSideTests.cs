using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.AdminCli.Quickstart;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Quickstart;

[Collection(typeof(AloneInProcess))]
public sealed class CustomerSideTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_is_signed_only_if_both_identity_cas_vouch_for_its_key()
    {
        using var folder = new IdleFolder("OPENSSL_CONF=missing.cnf");
        using var hardwareKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var clusterKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (roots, now) = (new CeremonyRoots(folder.Layout.Ceremony), DateTimeOffset.UtcNow);
        roots.Create("Example", [], now);
        var otherRequest = new CertificateRequest("CN=hardware", hardwareKey, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        var identity = roots.Certify(otherRequest, [], now);
        var request = new CertificateRequest("CN=cluster", clusterKey, HashAlgorithmName.SHA256);
        using var hardware = X509Certificate2.CreateFromPem(identity.Owner, hardwareKey.ExportPkcs8PrivateKeyPem());
        using var ofHsm = request.Create(hardware, now.AddMinutes(-1), now.AddDays(1), new byte[] { 1 });
        var shown = new GetCertificatesReply(request.CreateSigningRequestPem(), ofHsm.ExportCertificatePem(), identity.Owner, identity.Manufacturer, "", "");
        var (customer, files) = (new CustomerSide(folder.Layout, new("cluster-abcdefghijk", "FIPS", now)), new CustomerAuthority(folder.Layout.Customer));

        await AssertRefusedAsync(shown with { ClusterCsr = otherRequest }, "contain different keys");
        await AssertRefusedAsync(shown with { OwnerHardwareCertificate = identity.Manufacturer }, "-CAfile owner-root.crt");
        await AssertRefusedAsync(shown with { ManufacturerHardwareCertificate = identity.Owner }, "-CAfile manufacturer-root.crt");
        var (certificate, authority) = await customer.SignAsync(shown, Cancel);

        using var issued = X509Certificate2.CreateFromPem(certificate, clusterKey.ExportPkcs8PrivateKeyPem());
        Assert.Equal("CN=Quickstart-customer-CA", issued.Issuer);
        Assert.True(issued.NotAfter > now.AddYears(9));
        Assert.Equal(files.ReadCertificate(), authority);
        using var root = X509Certificate2.CreateFromPem(authority);
        Assert.True(root.NotAfter > now.AddYears(9));
        Assert.Contains(root.Extensions, one => one is X509BasicConstraintsExtension { CertificateAuthority: true });
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(files.KeyFile));
        Assert.Equal(authority, (await customer.SignAsync(shown, Cancel)).Authority);

        async Task AssertRefusedAsync(GetCertificatesReply wrong, string cause) =>
            Assert.Contains(cause, (await Assert.ThrowsAsync<RefusalException>(() => customer.SignAsync(wrong, Cancel))).Message, StringComparison.Ordinal);
    }
}
