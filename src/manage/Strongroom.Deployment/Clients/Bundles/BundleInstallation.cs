using System.Net;
using System.Text;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>On a client: writes DIR/client and DIR/env from a <see cref="Bundle"/>. Repeating it brings the addresses of the HSMs up to date.</summary>
public static class BundleInstallation
{
    /// <param name="only">The only address at which to ask the cluster. Null: those in the bundle.</param>
    /// <returns>The bundle with the present HSMs. Its PIN has worked.</returns>
    public static async Task<Bundle> RunAsync(Layout layout, Bundle given, IPAddress? only, CancellationToken cancel)
    {
        var folder = new ClientFolder(layout);
        if (folder.IsInDeployment)
        {
            throw new RefusalException($"{layout.Root} is the folder of a deployment.", "Choose another --dir.");
        }

        RefuseOlderBundle(layout, given);
        var bundle = await given.UseAsync(
            only,
            client =>
                given.Pin?.Split(':', 2) is [var user, var password]
                    ? client.LoginAsync(UserType.User, user, Encoding.UTF8.GetBytes(password), cancel)
                    : Task.CompletedTask,
            cancel
        );
        folder.Create();
        InstalledPrograms.Link(layout);
        folder.WriteAuthority(bundle.ClusterCa);
        ClientConfiguration.Hsm[] hsms = [.. bundle.Hsms.Select(IPEndPoint.Parse).Select(hsm => new ClientConfiguration.Hsm(hsm.Address.ToString(), hsm.Port))];
        new ClientConfiguration(
            [new(bundle.Cluster, ClientFiles.TokenLabel, folder.Authority, bundle.ClusterKey, hsms)],
            new(Path.Combine(layout.Client, "pkcs11.log"), "info")
        ).Write(layout);
        if (bundle is { Endpoint: { } url, Region: { } region })
        {
            var endpoint = new EndpointFiles(layout);
            endpoint.WriteAuthority(bundle.EndpointCa ?? "");
            endpoint.CreateFolder();
            EndpointEnvironment.Write(layout, url, region, bundle.AccessKeyId is { } id ? (id, bundle.SecretAccessKey!) : null);
        }

        ShellEnvironment.Write(layout, ClientFiles.TokenLabel, bundle.Pin);
        BundleFiles.WriteInstalled(layout, bundle with { Pin = bundle.Pin is null ? null : UserOf(bundle) + ":", AccessKeyId = null, SecretAccessKey = null });
        return bundle;
    }

    private static string? UserOf(Bundle bundle) => bundle.Pin?.Split(':')[0];

    // A login can't detect an old bundle, because its credentials work during the overlap.
    private static void RefuseOlderBundle(Layout layout, Bundle given)
    {
        if (
            BundleFiles.ReadInstalled(layout) is { Pin: not null } installed
            && installed.Cluster == given.Cluster
            && (given.Pin is null || (UserOf(given) == UserOf(installed) && (given.Issued ?? DateTimeOffset.MinValue) < installed.Issued))
        )
        {
            throw new RefusalException(
                $"{layout.Root} has credentials of {UserOf(installed)}, and this bundle has {(given.Pin is null ? "none" : "older ones")}. Nothing was changed.",
                $"Use the newest bundle of {UserOf(installed)}. To replace the credentials anyway, first delete {layout.EnvironmentFile}."
            );
        }
    }
}
