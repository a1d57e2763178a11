using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Adding;

public sealed class HsmCertificatesTests
{
    [Fact]
    public void Text_keeps_the_four_certificates_and_each_belongs_only_to_its_root()
    {
        using var folder = new TemporaryDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (roots, now) = (new CeremonyRoots(folder.Path), new TestClock().Now);
        roots.Create("Example", [], now);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        var question = IdentityQuestion.Of(request, "0123");

        var issued = HsmCertificates.Issue(roots, question, [], now);

        Assert.Equal("0123", IdentityQuestion.FindIdentityCa(question));
        Assert.Null(IdentityQuestion.FindIdentityCa(IdentityQuestion.Of(request, null)));
        Assert.Equal(issued, HsmCertificates.Parse(issued.Text));
        Assert.True(HsmCertificates.IsIssuer(issued.OwnerRoot, issued.Owner));
        Assert.True(HsmCertificates.IsIssuer(issued.ManufacturerRoot, issued.Manufacturer));
        Assert.False(HsmCertificates.IsIssuer(issued.OwnerRoot, issued.Manufacturer));
        var member = new GetCertificatesReply("", "", "", "", "", "") with
        {
            OwnerHardwareCertificate = issued.Owner,
            ManufacturerHardwareCertificate = issued.Manufacturer,
        };
        Assert.True(issued.HaveRootsOf(member));
        Assert.False(issued.HaveRootsOf(member with { OwnerHardwareCertificate = issued.Manufacturer }));
        Assert.False(issued.HaveRootsOf(member with { ManufacturerHardwareCertificate = issued.Owner }));
        Assert.Throws<RefusalException>(() => HsmCertificates.Parse(issued.Owner + issued.Manufacturer));
        Assert.Throws<RefusalException>(() => HsmCertificates.Parse(issued.Text + issued.Owner));
    }
}
