using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>
/// The steps that a customer usually does on a separate machine: run a CA, check and initialise the cluster, and store the passwords of its
/// users. Quickstart does all of this in DIR/customer.
/// </summary>
internal sealed class CustomerSide(Layout layout, DeployedCluster cluster)
{
    private const string CryptoUser = "crypto_user";
    private const string Admin = "admin";

    // The host's openssl.cnf need not have a section with these.
    private const string CaExtensions = "-addext basicConstraints=critical,CA:true -addext subjectKeyIdentifier=hash";

    // The user's OPENSSL_CONF may load a provider that needs a running cluster.
    private static readonly Dictionary<string, string> NoConfiguration = new() { ["OPENSSL_CONF"] = "" };

    /// <summary>
    /// Checks the certificates of the cluster's hardware with openssl, signs the cluster's request with the customer's CA, and initialises the cluster.
    /// </summary>
    public async Task ClaimAsync(ClusterControl clusters, CancellationToken cancel)
    {
        var folder = layout.Customer;
        ClusterFiles.Write(folder, cluster.Cluster, await clusters.GetCertificatesAsync(cluster, cancel));
        Screen.Line();
        Screen.Heading("The customer checks that the cluster's key was made in this HSM, under both identity CAs");
        var name = cluster.Cluster;
        foreach (var (root, hardware) in ((string, string)[])[("owner", "Owner"), ("manufacturer", "Manufacturer")])
        {
            File.Copy(Path.Combine(layout.Ceremony, $"{root}-root.crt"), Path.Combine(folder, $"{root}-root.crt"), overwrite: true);
            Screen.Line(
                "    "
                    + (
                        await Tool.ShowAsync(
                            folder,
                            $"openssl verify -CAfile {root}-root.crt -untrusted {name}_{hardware}HardwareCertificate.crt {name}_HsmCertificate.crt",
                            NoConfiguration,
                            cancel
                        )
                    ).Trim()
            );
        }

        var certified = await Tool.ShowAsync(folder, $"openssl x509 -in {name}_HsmCertificate.crt -pubkey -noout", NoConfiguration, cancel);
        var requested = await Tool.ShowAsync(folder, $"openssl req -in {name}_ClusterCsr.csr -verify -pubkey -noout", NoConfiguration, cancel);

        // OpenSSL 3.5 writes "self-signature verify OK" to standard output before the key. Older versions write it to standard error.
        if (!requested.Trim().EndsWith(certified.Trim(), StringComparison.Ordinal))
        {
            throw new RefusalException(
                $"{name}_HsmCertificate.crt and {name}_ClusterCsr.csr contain different keys: the request does not come from the certified HSM."
            );
        }

        Screen.Line("    the two public keys are equal");
        Screen.Heading("The customer's own CA signs the cluster's request");
        if (!File.Exists(Path.Combine(folder, "customerCA.crt")))
        {
            await Tool.ShowAsync(
                folder,
                $"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -noenc -days 3652 -subj /CN=Quickstart-customer-CA {CaExtensions} -keyout customerCA.key -out customerCA.crt",
                NoConfiguration,
                cancel
            );
            File.SetUnixFileMode(Path.Combine(folder, "customerCA.key"), PrivateFile.OwnerOnly);
        }

        await Tool.ShowAsync(
            folder,
            $"openssl x509 -req -in {name}_ClusterCsr.csr -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -days 3652 -out {name}_CustomerHsmCertificate.crt",
            NoConfiguration,
            cancel
        );
        await clusters.InitializeAsync(
            cluster,
            await File.ReadAllTextAsync(ClusterFiles.CustomerHsmCertificate(folder, name), cancel),
            await File.ReadAllTextAsync(Path.Combine(folder, "customerCA.crt"), cancel),
            cancel
        );
        Screen.Done($"{name} is initialised with a certificate of the customer's CA");
    }

    /// <summary>Sets the admin's password with the one-time activation code.</summary>
    public async Task ActivateAsync(ClusterControl clusters, CancellationToken cancel)
    {
        var code = new ActivationCode(layout).Read(cluster);
        if (!File.Exists(clusters.TrustAnchorFile(cluster)))
        {
            // An earlier run was interrupted after the HSM had accepted the certificate, and before the CA was stored here.
            clusters.KeepTrust(cluster, await File.ReadAllTextAsync(Path.Combine(layout.Customer, "customerCA.crt"), cancel));
        }

        await clusters.ActivateAsync(cluster, code, Password(Admin), cancel);
        new ActivationCode(layout).Delete();
        Screen.Done($"{cluster.Cluster} is active; the admin's password is in {PasswordFile(Admin)}");
    }

    /// <summary>Returns the crypto user of the applications as <c>user:password</c>. Creates the user if it does not exist.</summary>
    public async Task<string> CryptoUserAsync(ClusterControl clusters, CancellationToken cancel)
    {
        var password = Password(CryptoUser);
        await using var users = await ClusterUsers.AnonymousAsync(clusters, cluster, cancel);
        if (!(await users.ListAsync(cancel)).Any(user => user.Name == CryptoUser))
        {
            await using var admin = new ClusterUsers(await LoginAsync(clusters, cancel));
            await admin.CreateAsync(CryptoUser, Role.CryptoUser, password, cancel);
            Screen.Done($"created the crypto user {CryptoUser}; its password is in {PasswordFile(CryptoUser)}");
        }

        return $"{CryptoUser}:{Encoding.UTF8.GetString(password)}";
    }

    /// <summary>Lets this deployment's KMS create and use its keys in the cluster, unless the deployment already has a KMS.</summary>
    public async Task EnrolKmsAsync(ClusterControl clusters, CancellationToken cancel)
    {
        var kms = new KmsFiles(layout);
        if (kms.Read() is null)
        {
            await using var client = await LoginAsync(clusters, cancel);
            await kms.CreateAsync(cluster, client, cancel);
            Screen.Done($"the KMS makes its keys in {cluster.Cluster}");
        }
    }

    /// <summary>Lets HSMs that were certified under the same roots join without an admin's approval, as long as the setting auto-join is on.</summary>
    public async Task AllowJoiningAsync(ClusterControl clusters, CancellationToken cancel)
    {
        await using var client = await LoginAsync(clusters, cancel);
        await client.ChangeSettingsAsync([new Wire.WireSetting("auto-join", "on")], cancel);
    }

    private Task<HsmClient> LoginAsync(ClusterControl clusters, CancellationToken cancel) =>
        UserLogin.LoginAsync(
            clusters,
            cluster,
            Role.Admin,
            Admin,
            [Password(Admin)],
            _ => throw new RefusalException($"{Admin} has a second factor, so quickstart can't log in."),
            cancel
        );

    private string PasswordFile(string user) => Path.Combine(layout.Customer, $"{user}.password");

    // A new password is generated and stored before it is used, so that an interrupted run can continue with it.
    private byte[] Password(string user)
    {
        if (!File.Exists(PasswordFile(user)))
        {
            PrivateFile.Write(PasswordFile(user), RandomPassword.Draw() + "\n");
        }

        return Encoding.UTF8.GetBytes(File.ReadAllText(PasswordFile(user)).Trim());
    }
}
