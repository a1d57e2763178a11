using Strongroom.AuditReceivers;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>What <see cref="UpgradeCheck"/> knows about a cluster and this machine. Reading it changes nothing.</summary>
/// <param name="Oldest">The oldest version that an HSM runs.</param>
internal sealed record UpgradeFacts(Version Oldest)
{
    public Version Newest { get; init; } = Oldest;

    /// <summary>The names of the machines that don't serve.</summary>
    public string NonServingMembers { get; init; } = "";

    /// <summary>The names of the machines that must vote in etcd again before the others can restart.</summary>
    public string MissingVoters { get; init; } = "";

    /// <summary>Whether an HSM of this machine needs a passphrase or shares after a start.</summary>
    public bool NeedsPerson { get; init; }

    public bool IsInFipsMode { get; init; }

    public bool HasRepository { get; init; }

    public string[] SyslogReceivers { get; init; } = [];

    /// <summary>The HSMs whose disk has no room for their whole audit log.</summary>
    public string[] HsmsWithoutLogSpace { get; init; } = [];

    /// <summary>The cluster's public settings that are on.</summary>
    public string[] Settings { get; init; } = [];

    /// <summary>The users, groups, roles and managed policies whose policy tests the tags of keys.</summary>
    public string[] PoliciesTestingTags { get; init; } = [];

    /// <summary>The paths of the KMIP objects that are set aside.</summary>
    public string[] SetAsideObjects { get; init; } = [];

    public string[] CopiedUnits { get; init; } = [];

    /// <summary>A stored passphrase that no drop-in names.</summary>
    public string? UnusedCredential { get; init; }

    /// <summary>The drop-ins with which the service fails if systemd can't decrypt the passphrase.</summary>
    public string[] FragileDropIns { get; init; } = [];

    public static async Task<UpgradeFacts> ReadAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var records = new JobRecords(layout, cluster);
        var members = await records.ObserveAsync(records.ListMembers(), cancel);
        var ownHsms = records.OwnHsms;
        if (!members.Any(member => member is { IsHere: true, Serves: true }))
        {
            throw new RefusalException(
                $"{cluster.Cluster} does not serve on this machine, so it can't be checked or upgraded.",
                Reporting.OwnCommand.In(layout, "status")
            );
        }

        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        var receivers = ownHsms.SelectMany(hsm => ForwardingFiles.ReadAll(layout, hsm));
        var endpoint = new EndpointFiles(layout);
        var setAside = new SetAsideRecords(new KmsFiles(layout).Folder, endpoint.Exist ? endpoint.Records : null);
        var facts = new UpgradeFacts(members.Min(member => member.Version)!)
        {
            Newest = members.Max(member => member.Version)!,
            NonServingMembers = JobProgress.JoinTitles(members.Where(member => !member.Serves)),
            MissingVoters = members.Any(member => member.IsNeededByEtcd) ? JobProgress.JoinTitles(members.Where(member => member.IsOutsideEtcd)) : "",
            NeedsPerson = ownHsms.Any(hsm => RootsOfTrust.NeedsPerson(hsm.RootOfTrust)),
            IsInFipsMode = cluster.Mode == "FIPS",
            HasRepository = new RegionFiles(layout).RegionsWithRepository is not [],
            SyslogReceivers = [.. receivers.Where(receiver => receiver.Kind == ForwardKind.Syslog).Select(receiver => receiver.Name).Distinct()],
            PoliciesTestingTags = endpoint.Exist && endpoint.Records.Read().Identities() is { } iam ? FindPoliciesTestingTags(iam) : [],
            SetAsideObjects = [.. setAside.Read().Where(KmsRepair.IsKmipObject)],
            HsmsWithoutLogSpace = [.. ownHsms.Where(hsm => !HsmSettings.HasRoomForLog(layout, hsm.Id)).Select(hsm => hsm.Hsm)],
            Settings = [.. (await client.ListSettingsAsync(cancel)).Where(setting => setting.Value == "on").Select(setting => setting.Name)],
        };
        return ServiceUnit.FindInstalled(layout) is { } service ? facts.WithUnitOverrides(new UnitOverrides(service)) : facts;
    }

    private static string[] FindPoliciesTestingTags(IdentityRecord iam)
    {
        var holders = iam.Users.Concat<IPolicyHolder>(iam.AllGroups()).Concat(iam.AllRoles());
        var inline = holders.SelectMany(holder => holder.Policies, (holder, policy) => (holder.Name, policy.Document));
        var policies = inline.Concat((iam.ManagedPolicies ?? []).Select(policy => (policy.Name, policy.Document)));
        var testingTags = policies.Where(policy => policy.Document.Contains("aws:ResourceTag", StringComparison.OrdinalIgnoreCase));
        return [.. testingTags.Select(policy => policy.Name).Distinct()];
    }

    public UpgradeFacts WithUnitOverrides(UnitOverrides units)
    {
        var settings = units.ReadDropIns();
        bool IsUsed(string path) => settings.Any(setting => setting.Value.EndsWith(path, StringComparison.Ordinal));
        return this with
        {
            CopiedUnits = units.Copies,
            UnusedCredential = units.Credential is { } file && !IsUsed(file) ? file : null,
            FragileDropIns = [.. settings.Where(setting => FailsIfUndecryptable(setting.Name, setting.Value)).Select(setting => setting.File).Distinct()],
        };
    }

    // Whether this setting of a drop-in makes the service fail if systemd can't decrypt the passphrase.
    private static bool FailsIfUndecryptable(string name, string value) =>
        name switch
        {
            "SetCredentialEncrypted" => value != "",
            "LoadCredentialEncrypted" => value != "" && !value.Contains(":/", StringComparison.Ordinal),
            _ => false,
        };
}
