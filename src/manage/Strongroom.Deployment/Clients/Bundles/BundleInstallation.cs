using System.Net;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>On a client: writes DIR/client and DIR/env from a <see cref="Bundle"/>. Repeating it changes only what is new in the bundle or the cluster.</summary>
public static class BundleInstallation
{
    internal const string NewCredentialsAdvice = "Use the application's newest bundle, or create one with `strongroom app rotate`.";

    /// <param name="newer">If set, its keys, CAs and addresses replace all known ones.</param>
    /// <returns>The updated bundle, whose PIN has worked. Also why its access key was not confirmed, or null.</returns>
    public static async Task<(Bundle Bundle, string? EndpointFailure)> RunAsync(
        Layout layout,
        Bundle given,
        Bundle? newer,
        BundleConnection connection,
        CancellationToken cancel
    )
    {
        var folder = new ClientFolder(layout);
        if (folder.IsInDeployment)
        {
            throw new RefusalException($"{layout.Root} is the folder of a deployment.", "Choose another --dir.");
        }

        RefuseOlderBundle(layout, given);
        var installed = BundleFiles.ReadInstalled(layout) is { } found && found.Cluster == given.Cluster ? found : null;
        if (connection.CertificateFile is null && folder.FindClientCertificate(given.Cluster) is ({ } certificate, { } key))
        {
            connection = connection with { CertificateFile = certificate, KeyFile = key };
        }

        var expected = newer is null ? ClientHistory.Apply(given, installed, folder.ReadFacts(given.Cluster)) : given.UpdateFrom(newer);

        // Application is set only if there is no crypto-user. Such an application need not reach the HSMs.
        var bundle = given.Application is null ? await connection.UseAsync(expected, client => LoginAsync(client, given, cancel), cancel) : expected;
        var trusted = bundle with
        {
            ClusterCa = TrustedCas.Merge(folder.FindAuthority(), installed?.ClusterCa, bundle.ClusterCa, isRepair: true),
            EndpointCa = TrustedCas.Merge(folder.FindEndpointAuthority(), installed?.EndpointCa, bundle.EndpointCa ?? "", isRepair: newer is not null),
        };
        var hasAccessKey = bundle is { Endpoint: not null, AccessKeyId: not null };
        var failure = hasAccessKey ? await EndpointTrial.RunAsync(trusted, isRepair: newer is not null, TimeProvider.System, cancel) : null;

        folder.Create();

        // For another application, delete the old files. Users who could read them must not get the new credentials.
        if (installed is null || installed.User != bundle.User)
        {
            BundleFiles.DeleteInstalled(layout);
        }

        WriteClientFiles(layout, trusted, connection);

        // Record the bundle without its secrets. Keep the original endpoint, because a drill's endpoint is temporary.
        // A drill uses a restored copy of the cluster, which has other HSMs.
        var mayBeDrill = connection.Only is not null && !expected.Hsms.Intersect(bundle.Hsms).Any();
        var record = bundle with
        {
            Endpoint = expected.Endpoint,
            Pin = bundle.Pin is null ? null : bundle.User + ":",
            AccessKeyId = null,
            SecretAccessKey = null,
        };
        BundleFiles.WriteInstalled(layout, ClientHistory.WithFormerValues(record, given, installed, mayBeDrill));
        return (bundle, failure);
    }

    /// <summary>Returns a warning that lists the endpoint's CAs that an operator has added, or null.</summary>
    /// <remarks>A new bundle never removes such a CA, even if its key was stolen.</remarks>
    public static string? DescribeAddedCas(Layout layout, Bundle bundle)
    {
        var added = TrustedCas.FindAdded(new ClientFolder(layout).FindEndpointAuthority(), bundle.EndpointCa);
        return added is []
            ? null
            : $"{new EndpointFiles(layout).Authority} keeps CAs that the bundle lacks: {Printable.Text(string.Join("; ", added))}. Remove those that you no longer trust.";
    }

    // In an unattended login, repeats of a stale password count as one wrong guess. So a daily `connect` locks nobody.
    private static async Task LoginAsync(HsmClient client, Bundle bundle, CancellationToken cancel)
    {
        if (bundle.Pin?.Split(':', 2) is not [var user, var password])
        {
            return;
        }

        try
        {
            await client.LoginAsync(UserType.UnattendedUser, user, Encoding.UTF8.GetBytes(password), cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect)
        {
            throw new RefusalException($"The bundle is stale: the cluster refuses its password for {user}.", NewCredentialsAdvice, refusal);
        }
    }

    private static void WriteClientFiles(Layout layout, Bundle bundle, BundleConnection connection)
    {
        var folder = new ClientFolder(layout);
        InstalledPrograms.LinkClients(layout);
        if (bundle.ClusterCa != folder.FindAuthority())
        {
            folder.WriteAuthority(bundle.ClusterCa);
        }

        ClientConfiguration.Hsm[] hsms = [.. bundle.Hsms.Select(IPEndPoint.Parse).Select(hsm => new ClientConfiguration.Hsm(hsm.Address.ToString(), hsm.Port))];
        var cluster = new ClientConfiguration.Cluster(bundle.Cluster, ClientFiles.TokenLabel, folder.AuthorityFile, bundle.ClusterKey, hsms)
        {
            NextClusterKeySha256 = bundle.NextClusterKey,
            LearnedFile = folder.LearnedFile,
            ClientCertPath = connection.CertificateFile,
            ClientKeyPath = connection.KeyFile,
        };
        var log = new ClientConfiguration.Logging(Path.Combine(layout.Client, "pkcs11.log"), "info");
        new ClientConfiguration([cluster], log).MergeInto(layout, keepsHostNames: connection.Only is null);
        folder.ResetLearned(bundle.Cluster);
        string[] variables = [];
        if (bundle is { Endpoint: { } url, Region: { } region })
        {
            var endpoint = new EndpointFiles(layout);
            if (bundle.EndpointCa != folder.FindEndpointAuthority())
            {
                endpoint.WriteAuthority(bundle.EndpointCa ?? "");
            }

            endpoint.CreateFolder();
            (string, string)? key = bundle.AccessKeyId is { } id ? (id, bundle.SecretAccessKey!) : null;
            EndpointEnvironment.Write(layout, url, region, key);
            variables = [.. EndpointEnvironment.ExportCredentials(key), .. EndpointEnvironment.ExportEndpoint(url, region)];
        }

        ShellEnvironment.Write(layout, folder.FindLabel() ?? ClientFiles.TokenLabel, bundle.Pin, variables);
    }

    // A test login can't detect an old bundle, because replaced credentials stay valid for a while.
    private static void RefuseOlderBundle(Layout layout, Bundle given)
    {
        if (BundleFiles.ReadInstalled(layout) is not { User: not null } installed || installed.Cluster != given.Cluster)
        {
            return;
        }

        var isOlder = given.User == installed.User && (given.Issued ?? DateTimeOffset.MinValue) < installed.Issued;
        if (given.User is null || isOlder)
        {
            throw new RefusalException(
                $"{layout.Root} has credentials of {installed.User}, and this bundle has {(given.User is null ? "none" : "older ones")}. Nothing was changed.",
                $"Use the newest bundle of {installed.User}. To replace the credentials anyway, first delete {layout.EnvironmentFile}."
            );
        }
    }
}
