using Strongroom.AuditReceivers;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>What <see cref="UpgradeCheck"/> knows about a cluster and this machine. Reading it changes nothing.</summary>
/// <param name="Oldest">The oldest version that an HSM runs.</param>
internal sealed record UpgradeFacts(Version Oldest)
{
    public Version Newest { get; init; } = Oldest;

    /// <summary>The names of the machines that don't serve.</summary>
    public string Away { get; init; } = "";

    /// <summary>Whether an HSM of this machine needs a passphrase or shares after a start.</summary>
    public bool NeedsPerson { get; init; }

    public bool IsInFipsMode { get; init; }

    public bool HasRepository { get; init; }

    public string[] SyslogReceivers { get; init; } = [];

    /// <summary>The HSMs whose disk has no room for their whole audit log.</summary>
    public string[] WithoutRoom { get; init; } = [];

    /// <summary>The cluster's public settings that are on.</summary>
    public string[] Settings { get; init; } = [];

    /// <summary>The users, groups, roles and managed policies whose policy tests the tags of keys.</summary>
    public string[] TagTesters { get; init; } = [];

    public string[] CopiedUnits { get; init; } = [];

    /// <summary>A stored passphrase that no drop-in names.</summary>
    public string? UnusedCredential { get; init; }

    /// <summary>The drop-ins with which the service fails if systemd can't decrypt the passphrase.</summary>
    public string[] FragileDropIns { get; init; } = [];

    public static async Task<UpgradeFacts> ReadAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var records = new JobRecords(layout, cluster);
        var members = await records.ObserveAsync(records.ListMembers(), cancel);
        var own = records.OwnHsms;
        if (!members.Any(member => member is { IsHere: true, Serves: true }))
        {
            throw new RefusalException(
                $"{cluster.Cluster} does not serve on this machine, so it can't be checked or upgraded.",
                Reporting.OwnCommand.In(layout, "status")
            );
        }

        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        var facts = new UpgradeFacts(members.Min(member => member.Version)!)
        {
            Newest = members.Max(member => member.Version)!,
            Away = JobProgress.TitlesOf(members.Where(member => !member.Serves)),
            NeedsPerson = own.Any(hsm => RootsOfTrust.NeedsPerson(hsm.RootOfTrust)),
            IsInFipsMode = cluster.Mode == "FIPS",
            HasRepository = new RegionFiles(layout).Stored is not [],
            SyslogReceivers =
            [
                .. own.SelectMany(hsm => ForwardingFiles.ReadAll(layout, hsm)).Where(one => one.Kind == ForwardKind.Syslog).Select(one => one.Name).Distinct(),
            ],
            TagTesters = new EndpointFiles(layout) is { Exist: true } endpoint && endpoint.Records.Read().Identities() is { } all ? FindTagTesters(all) : [],
            WithoutRoom = [.. own.Where(hsm => !HsmSettings.HasRoomForLog(layout, hsm.Id)).Select(hsm => hsm.Hsm)],
            Settings = [.. (await client.ListSettingsAsync(cancel)).Where(setting => setting.Value == "on").Select(setting => setting.Name)],
        };
        return ServiceUnit.Installed(layout) is { } service ? facts.With(new UnitOverrides(service)) : facts;
    }

    private static string[] FindTagTesters(IdentityRecord all)
    {
        var holders = all.Users.Concat<IPolicyHolder>(all.AllGroups()).Concat(all.AllRoles());
        var inline = holders.SelectMany(holder => holder.Policies, (holder, policy) => (holder.Name, policy.Document));
        var policies = inline.Concat((all.ManagedPolicies ?? []).Select(policy => (policy.Name, policy.Document)));
        return [.. policies.Where(one => one.Document.Contains("aws:ResourceTag", StringComparison.OrdinalIgnoreCase)).Select(one => one.Name).Distinct()];
    }

    public UpgradeFacts With(UnitOverrides units)
    {
        var settings = units.ReadDropIns();
        return this with
        {
            CopiedUnits = units.Copies,
            UnusedCredential = units.Credential is { } file && !settings.Any(setting => setting.Value.EndsWith(file, StringComparison.Ordinal)) ? file : null,
            FragileDropIns =
            [
                .. settings
                    .Where(setting =>
                        setting is { Name: "SetCredentialEncrypted", Value: not "" }
                        || (setting is { Name: "LoadCredentialEncrypted", Value: not "" } && !setting.Value.Contains(":/", StringComparison.Ordinal))
                    )
                    .Select(setting => setting.File)
                    .Distinct(),
            ],
        };
    }
}
