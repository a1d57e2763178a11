using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup.Ceremony;

public sealed class HsmCertificationTests
{
    [Fact]
    public async Task HSM_gets_a_certificate_of_each_root_once_and_keeps_copies_of_the_roots()
    {
        var (cancel, clock) = (TestContext.Current.CancellationToken, new TestClock());
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
        var installed = new InstallIdentityRequest("", "");
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", installed.Owner, installed.Manufacturer, "", ""));
        hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(request));
        hsm.On<InstallIdentityRequest, InstallIdentityReply>(asked =>
        {
            installed = asked;
            return new();
        });
        DevelopmentCeremony.CreateMissingRoots(machine.Layout, machine.Folder, clock);
        DevelopmentCeremony.CreateMissingRoots(machine.Layout, machine.Folder, clock);
        var roots = new CeremonyRoots(machine.Layout.Ceremony);

        Assert.True(await HsmCertification.RunAsync(hsm.Link, roots, default, clock, cancel));
        Assert.False(await HsmCertification.RunAsync(hsm.Link, roots, default, clock, cancel));

        using var owner = X509Certificate2.CreateFromPem(installed.Owner);
        using var manufacturer = X509Certificate2.CreateFromPem(installed.Manufacturer);
        var copy = CeremonyRoots.RootCertificateFile(machine.Layout.Hsm(hsm.Deployed.Id), RootKind.Owner);
        Assert.Contains("owner root", owner.Issuer, StringComparison.Ordinal);
        Assert.Contains("manufacturer root", manufacturer.Issuer, StringComparison.Ordinal);
        Assert.Equal(roots.Certificate(RootKind.Owner), await File.ReadAllTextAsync(copy, cancel));
        Assert.EndsWith(machine.Layout.Ceremony, Assert.Single(machine.Folder.Reports).Text, StringComparison.Ordinal);
    }
}
