using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Certificates;

public sealed class CertificateKindTests
{
    [Fact]
    public void Each_kind_is_renewed_by_the_step_for_its_owner_or_its_file()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        var layout = machine.Layout;

        var renewAll = OwnCommand.In(layout, "certificate renew", "--cluster", "owner");
        Check(renewAll, CertificateKind.CustomerCa, CertificateKind.OwnerRoot, CertificateKind.ManufacturerRoot);
        Check(OwnCommand.In(layout, "certificate renew", "--cluster", "CLUSTER"), CertificateKind.HardwareOwner, CertificateKind.HardwareManufacturer);
        Check(OwnCommand.In(layout, "etcd certificate renew", "--cluster", "owner"), CertificateKind.OwnEtcd);
        Check(OwnCommand.In(layout, "endpoint certificate renew"), CertificateKind.Endpoint, CertificateKind.EndpointCa);
        Check(OwnCommand.In(layout, "kmip client renew", "owner"), CertificateKind.KmipClient);
        Check("configure-cli --hsm-ca-cert ", CertificateKind.ClientTrust);
        Check("configure-cli --client-cert-hsm-tls-file ", CertificateKind.Client);
        Check("Renew the CA, and replace source on every machine", CertificateKind.EtcdCa);
        Check("Replace the certificate and key on the machine of source.", CertificateKind.EtcdMember);
        Check("Replace source, then restart", CertificateKind.KmsAttestationCa);
        Check("Replace source. If", CertificateKind.Console, CertificateKind.Xks, CertificateKind.XksClientCa, CertificateKind.EtcdClient);
        Check("Replace source. If", CertificateKind.KmsClient, CertificateKind.KmsProxyCa, CertificateKind.AuditReceiverCa);

        void Check(string step, params CertificateKind[] kinds) =>
            Assert.All(kinds, kind => Assert.StartsWith(step, kind.Renewal(layout, new(kind, "owner", "source", null)), StringComparison.Ordinal));
    }
}
