using System.Net;
using Strongroom.AdminCli.Clusters;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.AdminCli.Apps;

/// <summary>The options with which <c>connect</c> and <c>approve</c> use a bundle.</summary>
internal static class BundleOptions
{
    private static readonly Option<IPAddress?> Address = AddressOption.WithDescription(
        "use only the HSM at this IP address, and leave the bundle unchanged: for a restored copy, or if the bundle's machines are gone"
    );
    private static readonly Option<string?> UpdateFrom = new("--update-from")
    {
        Description = "repair a stale bundle: take the cluster's key, CAs and addresses from this file, which `strongroom bundle create` writes",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Certificate = new("--client-cert")
    {
        Description = "this client's certificate, if the cluster enforces mTLS",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Key = new("--client-key") { Description = "its private key, if that is in another file", HelpName = "FILE" };

    public static Option[] All => [Address, UpdateFrom, Certificate, Key];

    /// <summary>For commands that leave the bundle unchanged.</summary>
    public static Option[] ConnectionOptions => [Address, Certificate, Key];

    /// <summary>Connects without a login to the cluster of a bundle, or to that of this machine's deployment if <paramref name="file"/> is null.</summary>
    /// <param name="use">Gets the client and the cluster's id.</param>
    public static async Task UseClusterAsync(ParseResult parsed, string? file, Func<HsmClient, string, Task> use, CancellationToken cancel)
    {
        if (file is not null)
        {
            var bundle = Bundle.Read(file);
            if (parsed.GetValue(ClusterCommand.Cluster) is { } named && named != bundle.Cluster)
            {
                throw new RefusalException($"{file} is for {bundle.Cluster}, not for {named}.");
            }

            await ReadConnection(parsed).UseAsync(bundle, client => use(client, bundle.Cluster), cancel);
            return;
        }

        if (!DeploymentFile.Exists(parsed.Layout()) || AreGiven(parsed))
        {
            throw new RefusalException("No bundle names the cluster.", $"Get {Bundle.AdminsFileName} from an admin, and name it with --bundle.");
        }

        var cluster = parsed.FindCluster();
        await using var localClient = await new ClusterControl(parsed.Layout()).ConnectAsync(cluster, cancel);
        await use(localClient, cluster.Cluster);
    }

    public static bool AreGiven(ParseResult parsed) => All.Any(parsed.IsGiven);

    /// <summary>Whether --address is given. The bundle's endpoint may then belong to another site.</summary>
    public static bool HasOtherAddress(ParseResult parsed) => parsed.GetValue(Address) is not null;

    public static Bundle? ReadNewer(ParseResult parsed) => parsed.GetValue(UpdateFrom) is { Length: > 0 } file ? Bundle.Read(file) : null;

    public static BundleConnection ReadConnection(ParseResult parsed)
    {
        var certificate = FullPath(Certificate);
        var key = FullPath(Key);
        if (certificate is null && key is not null)
        {
            throw new RefusalException($"{Key.Name} needs {Certificate.Name}.");
        }

        return new(parsed.GetValue(Address), certificate, key ?? certificate);

        string? FullPath(Option<string?> option) => parsed.GetValue(option) is { Length: > 0 } file ? Path.GetFullPath(file) : null;
    }

    /// <summary>Rewrites a bundle's file, so that it still works after the cluster's key or machines have changed.</summary>
    public static void Update(ParseResult parsed, string file, Bundle original, Bundle updated)
    {
        // With --address, keep the file: a client can't tell a test restore from a cluster that has moved.
        if (HasOtherAddress(parsed))
        {
            if (!original.Hsms.Intersect(updated.Hsms).Any())
            {
                Screen.Note($"{file} is unchanged. If the cluster has moved for good, use {UpdateFrom.Name} instead of {Address.Name}.");
            }

            return;
        }

        try
        {
            if (!original.IsSame(updated))
            {
                updated.Rewrite(file, original);
            }
        }
        catch (Exception denied) when (denied is IOException or UnauthorizedAccessException)
        {
            Screen.Note($"{file} keeps its old addresses and keys: {denied.Message}");
        }
    }
}
