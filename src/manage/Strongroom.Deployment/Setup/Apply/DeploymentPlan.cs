using System.Net;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Setup.Apply;

/// <summary>Finds the steps that make a deployment match its file, in the order in which they are executed.</summary>
/// <param name="folder">The file's folder. Relative paths in the file start there.</param>
/// <param name="credentials">Names and passwords of the admins who approve changes of the cluster's HSMs. Not needed if
/// the cluster's setting auto-join is on.</param>
public sealed class DeploymentPlan(
    Layout layout,
    IHsmCommands commands,
    IProgress<ProgressReport> progress,
    TimeProvider time,
    string folder,
    IReadOnlyCollection<WireAdminWord> credentials
)
{
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);

    /// <exception cref="RefusalException">The file asks for something that is not possible.</exception>
    public async Task<IReadOnlyList<PlannedStep>> ReadAsync(WantedDeployment wanted, CancellationToken cancel)
    {
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        return Plan(wanted, [.. status.Hsms.Where(hsm => hsm.State == HsmRunState.Blank).Select(hsm => hsm.Hsm)]);
    }

    internal PlannedStep[] Plan(WantedDeployment wanted, HashSet<string> blankHsms) =>
        [
            .. wanted.Endpoint is null ? [] : PlanEndpoint(wanted.Endpoint),
            .. wanted.Regions.OrderBy(region => region.Key, StringComparer.Ordinal).SelectMany(region => PlanRegion(region.Key, region.Value)),
            .. wanted.Hosts.SelectMany(PlanHost),
            .. wanted.Prices is null ? [] : PlanPrices(wanted.Prices),
            .. wanted.Cluster is null ? [] : PlanCluster(wanted.Cluster, unjoined: blankHsms),
        ];

    private IEnumerable<PlannedStep> PlanEndpoint(WantedEndpoint wanted)
    {
        var files = new EndpointFiles(layout);
        var current = files.Read();
        var keepsAddress = wanted.Address is null || wanted.Address == current?.Address;
        if (current is not null && current.Region == wanted.Region && current.Port == wanted.Port && keepsAddress)
        {
            yield break;
        }

        var address = wanted.Address is null ? null : ParseAddress(wanted.Address);
        var formerPlace = current is null ? "" : $" no longer at {current.Url}, region {current.Region}, but";
        yield return new PlannedStep(
            $"serve AWS's clients{formerPlace} at {wanted.Address ?? "a loopback address"}, port {wanted.Port}, region {wanted.Region}",
            async cancel =>
            {
                files.Delete();
                new EndpointSetup(layout, time).CreateIfMissing(address, wanted.Port, wanted.Region, names: current?.Names);
                await new SupervisorControl(layout, time).StartAsync(cancel);
            }
        );
    }

    private IEnumerable<PlannedStep> PlanRegion(string region, WantedRegion wanted)
    {
        var record = RegionRecord
            .Parse(region, wanted.Store, wanted.S3Endpoint, wanted.S3Region, wanted.S3Credentials, folder)
            .WithS3Options(wanted.S3Ca is null ? null : Path.GetFullPath(wanted.S3Ca, folder), wanted.S3Encryption, wanted.S3KmsKey);
        var current = new RegionFiles(layout).Read(region);

        // Compare all settings except IsMarked.
        var isAsWanted = current is not null && current with { IsMarked = record.IsMarked } == record;
        if (!isAsWanted)
        {
            yield return new PlannedStep($"keep the backups of {region} in {record.Store}", cancel =>
                new RepositoryChange(layout).RunAsync(region, record, Path.GetFullPath(wanted.Key, folder), cancel)
            );
        }
    }

    private IEnumerable<PlannedStep> PlanHost(WantedHost wanted)
    {
        var address = ParseAddress(wanted.Address).ToString();
        var host = new PoolHost(address, wanted.Zone, wanted.Reach, wanted.Directory, wanted.EtcdCa, wanted.EtcdCert, wanted.EtcdKey);
        var listed = new PoolHosts(layout, time).Read().Hosts.FirstOrDefault(other => other.Address == host.Address);
        if (listed is null || !listed.IsSame(host))
        {
            yield return new PlannedStep($"make HSMs in zone {host.Zone} on {host.Address}, reached by {string.Join(' ', host.Reach)}", cancel =>
                new PoolHosts(layout, time).AddAsync(host, cancel)
            );
        }
    }

    private IEnumerable<PlannedStep> PlanPrices(PriceList wanted)
    {
        if (PriceList.ReadOwn(layout) != wanted)
        {
            yield return new PlannedStep($"take the prices, in {wanted.Currency}", _ =>
            {
                wanted.Write(layout);
                return Task.CompletedTask;
            });
        }
    }

    private IEnumerable<PlannedStep> PlanCluster(WantedCluster wanted, HashSet<string> unjoined)
    {
        if (wanted.Hsms is not { Length: >= 1 and <= ClusterLimits.MaxHsms })
        {
            throw new RefusalException($"A cluster has 1 to {ClusterLimits.MaxHsms} HSMs.");
        }

        if (wanted.Hsms.FirstOrDefault(hsm => hsm.RootOfTrust is not (null or "file" or "passphrase")) is { } invalid)
        {
            throw new RefusalException(
                $"'{invalid.RootOfTrust}' can't be chosen here. Write file or passphrase, or leave it out to use the root of trust of the cluster's other HSMs."
            );
        }

        foreach (var address in wanted.Hsms.Select(hsm => hsm.Address).OfType<string>())
        {
            ParseAddress(address); // throws if it is not valid
        }

        if (wanted.Id is null && DeploymentFile.Read(layout).Clusters.Length == 0)
        {
            var first = wanted.Hsms[0];
            var kind = first.RootOfTrust is null or RootsOfTrust.InFile ? "development" : "production";
            yield return new PlannedStep($"make a {kind} cluster, {wanted.Mode}, with an HSM in zone {first.Zone}", cancel =>
                CreateClusterAsync(wanted.Mode, first, cancel)
            );
            foreach (var hsm in wanted.Hsms[1..])
            {
                yield return new PlannedStep($"add an HSM in zone {hsm.Zone}, once the cluster is active", _ =>
                    throw new RefusalException("The cluster is new, and only you can claim it.", "Follow the steps above, then repeat this command.")
                );
            }

            yield break;
        }

        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(wanted.Id);
        var unmatched = clusters.Hsms(cluster).ToList();
        var root = clusters.RootOfTrust(cluster);
        var missing = new List<WantedHsm>();

        // HSMs with an address are matched first, because the others fit any HSM in their zone.
        foreach (var hsm in wanted.Hsms.OrderBy(hsm => hsm.Address is null))
        {
            var match = unmatched.Find(existing => existing.Zone == hsm.Zone && (hsm.Address is null || hsm.Address == existing.Address));
            if (match is null || unjoined.Contains(match.Hsm))
            {
                missing.Add(hsm);
            }

            unmatched.Remove(match!);
        }

        // Delete the unjoined HSMs that the file does not describe. Those that it describes are in `missing`.
        foreach (var hsm in unmatched.Where(hsm => unjoined.Contains(hsm.Hsm)))
        {
            yield return new PlannedStep($"delete {hsm.Hsm} in zone {hsm.Zone}, which never joined {cluster.Cluster}", cancel =>
                new HsmMembership(layout, time).ForgetAsync(cluster, hsm.Hsm, cancel)
            );
        }

        foreach (var hsm in missing)
        {
            var atAddress = hsm.Address is null ? "" : $" at {hsm.Address}";
            var rootWarning =
                hsm.RootOfTrust is { } chosen && chosen != root ? $", with the root of trust {chosen}, though the cluster's other HSMs have {root}" : "";
            yield return new PlannedStep($"add an HSM in zone {hsm.Zone}{atAddress} to {cluster.Cluster}{rootWarning}", cancel =>
                AddAsync(cluster, hsm, cancel)
            );
        }

        foreach (var hsm in unmatched.Where(hsm => !unjoined.Contains(hsm.Hsm)))
        {
            yield return new PlannedStep(
                $"destroy the keys of {hsm.Hsm} in zone {hsm.Zone} and take it out of {cluster.Cluster}; the others keep everything",
                cancel => new HsmMembership(layout, time).RemoveAsync(cluster, hsm, [.. credentials], cancel)
            );
        }
    }

    private async Task CreateClusterAsync(string mode, WantedHsm wanted, CancellationToken cancel)
    {
        layout.Create();
        DevelopmentCeremony.CreateMissingRoots(layout, progress, time);
        var cluster = ClusterControl.New(mode, time);
        var retry = OwnCommand.In(layout, "cluster create", "--cluster", cluster.Cluster);
        var setup = new ClusterSetup(layout, new UnclaimedCluster(cluster, ToNewHsm(wanted, layout.Ceremony), retry), _provisioner, progress, time);
        await setup.RunAsync(cancel);
        var created = setup.Created!;
        progress.Line($"Activation code of {created.Cluster}, shown this once: {created.ActivationCode}");
        progress.Line("Next, have your CA sign the cluster's request:");
        progress.Command(OwnCommand.In(layout, "cluster csr show", "--cluster", created.Cluster, "--out", "cluster.csr"));
    }

    private async Task AddAsync(DeployedCluster cluster, WantedHsm wanted, CancellationToken cancel)
    {
        var ceremony = new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Ceremony).FirstOrDefault(path => path is not null) ?? layout.Ceremony;
        if (new CeremonyRoots(ceremony).AreEncrypted)
        {
            throw new RefusalException(
                $"The identity CAs in {ceremony} have a passphrase, which this command does not ask for.",
                OwnCommand.In(layout, "hsm create", "--cluster", cluster.Cluster, "--zone", wanted.Zone, "--ceremony", ceremony, "--as", "admin")
            );
        }

        var retry = OwnCommand.In(layout, "hsm create", "--cluster", cluster.Cluster);
        await _provisioner.AddAsync(cluster, ToNewHsm(wanted, ceremony), default, [.. credentials], retry, cancel);
    }

    private static NewHsm ToNewHsm(WantedHsm wanted, string ceremony) =>
        new(wanted.RootOfTrust, wanted.Zone, ceremony, wanted.Address is null ? null : ParseAddress(wanted.Address));

    private static IPAddress ParseAddress(string text) =>
        IPAddress.TryParse(text, out var address) ? address : throw new RefusalException($"'{text}' is not an IP address.");
}
