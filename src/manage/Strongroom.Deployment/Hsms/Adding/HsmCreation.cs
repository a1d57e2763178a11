using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>Creates the state directory of a new HSM, with the HSM's own program. The caller must have the deployment's <see cref="ChangeLock"/>.</summary>
internal sealed class HsmCreation(Layout layout, IHsmCommands commands)
{
    /// <summary>
    /// Creates an HSM. Only after that does strongroom.json list the HSM, and its cluster if that is new. So a failure or a cancelled passphrase leaves nothing
    /// behind.
    /// </summary>
    public async Task<HsmRecord> RunAsync(DeployedCluster cluster, NewHsm wanted, CancellationToken cancel)
    {
        DevelopmentMode.RequireSameMode(layout, cluster.Cluster);
        var hsm = wanted.Id ?? HsmId.New();
        var clusterId = cluster.Id;
        var takenAddresses = DeploymentFile.Read(layout).Hsms.Select(listed => listed.Address).ToHashSet();
        HsmAddress.RequireReachable(cluster, wanted.Address);
        if (wanted.Address is not null)
        {
            HsmAddress.Check(wanted.Address, takenAddresses);
        }

        var address = wanted.Address ?? HsmAddress.Choose(takenAddresses);
        var rootOfTrust = wanted.RootOfTrust ?? new ClusterControl(layout).RootOfTrust(cluster);
        var record = new HsmRecord(hsm.Value, cluster.Cluster, address.ToString(), rootOfTrust, wanted.Zone)
        {
            Ceremony = wanted.Ceremony == layout.Ceremony ? null : wanted.Ceremony,
        };
        if (record.RootOfTrust != RootsOfTrust.InFile)
        {
            DevelopmentMode.RequireOff(layout);
        }

        layout.Create();
        var draft = new HsmDraft(layout, hsm);
        try
        {
            var arguments = BuildCreateArguments(cluster, record, wanted, draft.Path);
            var checksShares = !RootsOfTrust.NeedsPerson(record.RootOfTrust) && wanted.Options.Contains("--share-set");
            var takesPassphrase = RootsOfTrust.HasPassphrase(record.RootOfTrust) || checksShares;
            commands.ForgetSecrets();
            var exitCode = await commands.ProvisionAsync(arguments, takesPassphrase, cancel);
            if (exitCode != 0)
            {
                throw new RefusalException("No HSM was made; the lines above say why.", "Nothing was changed. Repeat the command.");
            }

            if (wanted.Mark is { } mark)
            {
                HsmStateFolders.Mark(draft.Path, mark);
            }

            draft.MoveIntoPlace(clusterId);
            DeploymentFile.Change(layout, deployment =>
                deployment with
                {
                    Clusters = deployment.Clusters.Any(listed => listed.Cluster == cluster.Cluster) ? deployment.Clusters : [.. deployment.Clusters, cluster],
                    Hsms = [.. deployment.Hsms, record],
                }
            );
        }
        catch
        {
            draft.Delete();
            throw;
        }

        draft.Finish();
        return record;
    }

    private string[] BuildCreateArguments(DeployedCluster cluster, HsmRecord record, NewHsm wanted, string folder)
    {
        var store = wanted.Store ?? new ClusterStore(layout, cluster).Location;
        string[] required = ["--state", folder, "--hsm", record.Hsm, "--address", record.Address, "--store", store];
        string[] development = DevelopmentMode.IsDevelopmentCluster(cluster.Cluster) ? ["--development"] : [];
        var namesFipsModule = wanted.Options.Any(option => option.StartsWith("--fips-", StringComparison.Ordinal));
        var defaultFips = namesFipsModule ? null : FindDefaultFipsModule(cluster);
        string[] like = FindTemplate(cluster, record, wanted) is { } template ? ["--like", template] : [];
        string[] optional = [.. wanted.Options, .. development, .. defaultFips?.Options ?? [], .. like];
        return ["create", .. required, "--root-of-trust", record.RootOfTrust, .. optional, "--zone", record.Zone, .. StoreOptions(cluster)];
    }

    private static string[] StoreOptions(DeployedCluster cluster)
    {
        if (cluster.Member is null)
        {
            // The mode is unknown if the cluster's HSMs are on other machines. They have already created the store.
            return cluster.Mode == DeployedCluster.UnknownMode ? ["--store-exists"] : [];
        }

        // A joining machine has no peers yet. It can open the store only after admins have approved the join.
        return cluster.Member.Peers is null ? ["--store-later"] : [];
    }

    private FipsFiles? FindDefaultFipsModule(DeployedCluster cluster)
    {
        var modulesInUse = new ClusterControl(layout).Hsms(cluster).Select(other => FipsFiles.Of(layout, other.Id)).OfType<FipsFiles>();
        return modulesInUse.FirstOrDefault() ?? (cluster.Mode == "FIPS" ? FipsFiles.OfMachine(layout) : null);
    }

    // Returns the backup or the other HSM that supplies the details of the root of trust that were not given.
    private string? FindTemplate(DeployedCluster cluster, HsmRecord record, NewHsm wanted)
    {
        if (record.RootOfTrust is RootsOfTrust.InFile or RootsOfTrust.Passphrase)
        {
            return null;
        }

        return wanted.Like
            ?? new ClusterControl(layout)
                .Hsms(cluster)
                .OrderByDescending(other => other.RootOfTrust == record.RootOfTrust)
                .Select(other => layout.Hsm(other.Id))
                .FirstOrDefault(other => RootOfTrustFiles.ReadShareSetId(other) is not null);
    }
}
