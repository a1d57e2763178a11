using System.Net;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>On a client: writes DIR/client and DIR/env from a <see cref="Bundle"/>. Repeating it brings the keys, the CA and the addresses up to date.</summary>
public static class BundleInstallation
{
    internal const string NewCredentials = "Use the application's newest bundle, or create one with `strongroom app rotate`.";

    /// <param name="newer">A bundle that replaces everything that <paramref name="given"/> and this client know of the cluster.</param>
    /// <returns>The bundle as it is now, whose PIN has worked. If its access key could not be confirmed, also the reason.</returns>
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

        var known = newer is null ? WithLearned(given, installed, folder.ReadFacts(given.Cluster)) : given.UpdateFrom(newer);
        var bundle = await connection.UseAsync(known, client => LoginAsync(client, given, UserType.UnattendedUser, cancel), cancel);
        var failure = bundle is { Endpoint: not null, AccessKeyId: not null }
            ? await EndpointTrial.RunAsync(bundle, isRepair: newer is not null, TimeProvider.System, cancel)
            : null;

        // Users who could read the former files must not get the credentials of another application.
        folder.Create();
        if (installed is null || UserOf(installed) != UserOf(bundle))
        {
            BundleFiles.DeleteInstalled(layout);
        }

        Write(layout, bundle, connection);
        var mayBeDrill = connection.Only is not null && !known.Hsms.Intersect(bundle.Hsms).Any();
        string[] former = installed is null ? [] : [.. installed.FormerClusterKeys ?? [], installed.ClusterKey];
        BundleFiles.WriteInstalled(
            layout,
            bundle with
            {
                Pin = bundle.Pin is null ? null : UserOf(bundle) + ":",
                AccessKeyId = null,
                SecretAccessKey = null,
                FormerClusterKeys = [.. former.Append(given.ClusterKey).Except([bundle.ClusterKey])],
                FormerHsms = mayBeDrill ? null : [.. given.Hsms.Union(FollowedHsms(given, installed)).Except(bundle.Hsms)],
            }
        );
        return (bundle, failure);
    }

    // A copy of an earlier bundle must keep working, and must not bring back a key that may be stolen. A bundle with an unknown key is used as it is.
    private static Bundle WithLearned(Bundle given, Bundle? installed, ClusterFacts? facts)
    {
        if (
            installed is null
            || facts is null
            || !(installed.FormerClusterKeys ?? []).Append(installed.ClusterKey).Contains(given.ClusterKey, StringComparer.OrdinalIgnoreCase)
        )
        {
            return given;
        }

        var isOfSameKey = given.ClusterKey.Equals(facts.Key, StringComparison.OrdinalIgnoreCase);
        var known = given with { ClusterKey = facts.Key, NextClusterKey = facts.NextKey ?? (isOfSameKey ? given.NextClusterKey : null) };

        if (FollowedHsms(given, installed) is [])
        {
            return known;
        }

        var learned = facts.Hsms.Select(hsm => IPAddress.TryParse(hsm.Host, out var address) ? new IPEndPoint(address, hsm.Port).ToString() : null);
        return known with { Hsms = [.. learned.OfType<string>().Union(given.Hsms)] };
    }

    // Returns the present and former addresses of this client. Empty if the bundle has none of them, because the folder may be set up for a drill.
    private static string[] FollowedHsms(Bundle given, Bundle? installed)
    {
        string[] all = installed is null ? [] : [.. installed.Hsms, .. installed.FormerHsms ?? []];
        return all.Intersect(given.Hsms).Any() ? all : [];
    }

    // The stale password of an unattended user counts only once, so a daily `connect` does not lock the application.
    private static async Task LoginAsync(HsmClient client, Bundle bundle, UserType type, CancellationToken cancel)
    {
        if (bundle.Pin?.Split(':', 2) is not [var user, var password])
        {
            return;
        }

        try
        {
            await client.LoginAsync(type, user, Encoding.UTF8.GetBytes(password), cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserTypeInvalid && type != UserType.User)
        {
            // HSMs before 0.8.0 don't know the other type.
            await LoginAsync(client, bundle, UserType.User, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect)
        {
            throw new RefusalException($"The bundle is stale: the cluster refuses its password for {user}.", NewCredentials, refusal);
        }
    }

    private static void Write(Layout layout, Bundle bundle, BundleConnection connection)
    {
        var folder = new ClientFolder(layout);
        InstalledPrograms.LinkClients(layout);
        folder.WriteAuthority(bundle.ClusterCa);
        ClientConfiguration.Hsm[] hsms = [.. bundle.Hsms.Select(IPEndPoint.Parse).Select(hsm => new ClientConfiguration.Hsm(hsm.Address.ToString(), hsm.Port))];
        new ClientConfiguration(
            [
                new(bundle.Cluster, ClientFiles.TokenLabel, folder.Authority, bundle.ClusterKey, hsms)
                {
                    NextClusterKeySha256 = bundle.NextClusterKey,
                    LearnedFile = folder.Learned,
                    ClientCertPath = connection.CertificateFile,
                    ClientKeyPath = connection.KeyFile,
                },
            ],
            new(Path.Combine(layout.Client, "pkcs11.log"), "info")
        ).WriteKeepingOptions(layout);
        folder.DeleteLearned();
        if (bundle is { Endpoint: { } url, Region: { } region })
        {
            var endpoint = new EndpointFiles(layout);
            endpoint.WriteAuthority(bundle.EndpointCa ?? "");
            endpoint.CreateFolder();
            EndpointEnvironment.Write(layout, url, region, bundle.AccessKeyId is { } id ? (id, bundle.SecretAccessKey!) : null);
        }

        ShellEnvironment.Write(layout, ClientFiles.TokenLabel, bundle.Pin);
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
