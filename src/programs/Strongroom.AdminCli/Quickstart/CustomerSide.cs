using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>Checks and signs a new cluster with openssl, as a customer does on a separate machine. Quickstart does it in DIR/customer.</summary>
internal sealed class CustomerSide(Layout layout, DeployedCluster cluster)
{
    // The host's openssl.cnf need not have a section with these.
    private const string CaExtensions = "-addext basicConstraints=critical,CA:true -addext subjectKeyIdentifier=hash";

    // The user's OPENSSL_CONF may load a provider that needs a running cluster.
    private static readonly Dictionary<string, string> NoConfiguration = new() { ["OPENSSL_CONF"] = "" };

    /// <summary>Verifies the HSM's certificates, and signs the cluster's request with the customer's CA.</summary>
    public async Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel)
    {
        var folder = layout.Customer;
        ClusterFiles.Write(folder, cluster.Cluster, certificates);
        Screen.Line();
        Screen.Heading("The customer checks that the cluster's key was made in this HSM, under both identity CAs");
        var name = cluster.Cluster;
        (string Root, string Hardware)[] identityCas = [("owner", "Owner"), ("manufacturer", "Manufacturer")];
        foreach (var (root, hardware) in identityCas)
        {
            new CustomerFolder(layout).CopyRootCertificate(root);
            var verifyCommand = $"openssl verify -CAfile {root}-root.crt -untrusted {name}_{hardware}HardwareCertificate.crt {name}_HsmCertificate.crt";
            var verdict = await RunAsync(verifyCommand);
            Screen.Line($"    {verdict.Trim()}");
        }

        var certifiedKey = await RunAsync($"openssl x509 -in {name}_HsmCertificate.crt -pubkey -noout");
        var requestedKey = await RunAsync($"openssl req -in {name}_ClusterCsr.csr -verify -pubkey -noout");

        // Compare only the end, because OpenSSL 3.5 prints "self-signature verify OK" before the key.
        if (!requestedKey.Trim().EndsWith(certifiedKey.Trim(), StringComparison.Ordinal))
        {
            throw new RefusalException(
                $"{name}_HsmCertificate.crt and {name}_ClusterCsr.csr contain different keys: the request does not come from the certified HSM."
            );
        }

        Screen.Line("    the two public keys are equal");
        Screen.Heading("The customer's own CA signs the cluster's request");
        var authority = new CustomerAuthority(folder);
        if (!authority.HasCertificate)
        {
            await RunAsync(
                $"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -noenc -days 3652 -subj /CN=Quickstart-customer-CA {CaExtensions} -keyout customerCA.key -out customerCA.crt"
            );
            authority.ProtectKey();
        }

        await RunAsync(
            $"openssl x509 -req -in {name}_ClusterCsr.csr -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -days 3652 -out {name}_CustomerHsmCertificate.crt"
        );
        return (ClusterFiles.ReadCustomerHsmCertificate(folder, name), authority.ReadCertificate());

        Task<string> RunAsync(string command) => Tool.ShowAndRunAsync(folder, command, NoConfiguration, cancel);
    }
}
