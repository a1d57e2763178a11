using System.Globalization;
using Strongroom.CloudHsmApi.Backups;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.CloudHsmApi.Tags;
using Strongroom.CloudHsmApi.Work;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>CreateCluster, ModifyCluster and DeleteCluster.</summary>
internal sealed class ClusterOperations(ApiFile records, IHsmFleet fleet, ClusterWatch watch, BackgroundWork work, TimeProvider time)
{
    private const int MinRetention = 7;
    private const int MaxRetention = 379;

    public JsonObject Create(AwsCall call)
    {
        if (call.Input.OptionalText("NetworkType") is "DUALSTACK")
        {
            throw Refusal.Invalid("NetworkType DUALSTACK is not supported: HSMs have one address each.");
        }

        var subnets = call.Input.Texts("SubnetIds");
        var duplicates = subnets.CountBy(subnet => subnet).Where(count => count.Value > 1).Select(count => count.Key);
        if (duplicates.FirstOrDefault() is { } repeated)
        {
            throw Refusal.Invalid($"SubnetIds contains {repeated} more than once. Name one subnet for each Availability Zone.");
        }

        var type = HsmTypes.Check(call.Input.Text("HsmType"));
        var retention = ReadRetentionDays(call.Input) ?? ClusterEntry.DefaultRetentionDays;
        var tags = TagList.Read(call.Input);
        TagConditions.RequireTagPermission(call, tags, "cluster");
        ClusterEntry? created = null;
        records.Change(record =>
        {
            var source = call.Input.OptionalText("SourceBackupId") is { } backup ? SharedBackups.FindForRestore(record, call, backup) : null;
            var id = source?.Content ?? fleet.NewClusterId();
            var mode = ChooseMode(type, call.Input.OptionalText("Mode"), source);
            created = new ClusterEntry(id, call.Caller.AccountId, call.Region, type, mode, time.GetUtcNow())
            {
                // In AWS, each subnet is in a zone. Here the order of the list decides: the first subnet is in zone a, the second in zone b, and so on.
                Subnets = [.. subnets.Select((subnet, index) => new ZoneSubnet(((char)('a' + index)).ToString(), subnet))],
                RetentionDays = retention,
                SourceBackup = source?.Backup,
                Stage = source is null ? ClusterStage.New : ClusterStage.Active,
                Tags = tags,
                Sharing = new(IsChanged: true),
            };
            if (record.Find(created.Cluster) is { Deleted: null })
            {
                throw Refusal.Invalid(
                    $"{created.Cluster} exists. A cluster that is created from a backup has the id of the backup's cluster, so delete that one first, or restore into another deployment with the command strongroom restore."
                );
            }

            return record.With(created);
        });
        return Answer(created!, "CREATE_IN_PROGRESS");
    }

    public async Task<JsonObject> ModifyAsync(AwsCall call, CancellationToken cancel)
    {
        var id = call.Input.Text("ClusterId");
        var type = call.Input.OptionalText("HsmType") is { } asked ? HsmTypes.Check(asked) : null;
        var retention = ReadRetentionDays(call.Input);
        var changed = records.ChangeSettings(id, record =>
        {
            var old = RequireNotDeleting(record.OwnCluster(call, id));
            if (type is HsmTypes.Oldest && old.HsmType != type)
            {
                throw Refusal.Invalid($"A cluster of type {old.HsmType} can't become one of type {type}.");
            }

            var days = retention ?? old.RetentionDays;
            return record.With(old with { HsmType = type ?? old.HsmType, RetentionDays = days });
        });
        var (cluster, snapshot) = await watch.RefreshAsync(changed.OwnCluster(call, id), cancel);
        var certificates = await fleet.ReadCertificatesAsync(id, snapshot, cancel);
        return new JsonObject { ["Cluster"] = ClusterDocument.Write(cluster, snapshot, certificates, trouble: null) };
    }

    public JsonObject Delete(AwsCall call)
    {
        var id = call.Input.Text("ClusterId");
        var changed = records.Change(record =>
        {
            var cluster = RequireNotDeleting(record.OwnCluster(call, id));
            if (cluster.Tasks.Length > 0 || fleet.Read().Hsms.Any(hsm => hsm.Cluster == id))
            {
                throw Refusal.Invalid($"Cluster {id} has HSMs. Delete them first.");
            }

            return record.With(cluster with { IsDeleting = true });
        });
        work.Wake();
        return Answer(changed.Find(id)!, "DELETE_IN_PROGRESS");
    }

    public static ClusterEntry RequireNotDeleting(ClusterEntry cluster) =>
        cluster.IsDeleting ? throw Refusal.Invalid($"Cluster {cluster.Cluster} is in state DELETE_IN_PROGRESS.") : cluster;

    // Answers CreateCluster and DeleteCluster. The cluster has no HSMs, and `state` is only shown, not stored.
    private static JsonObject Answer(ClusterEntry cluster, string state)
    {
        var document = ClusterDocument.Write(cluster, new ClusterSnapshot([]), certificates: null, trouble: null);
        document["State"] = state;
        return new JsonObject { ["Cluster"] = document };
    }

    private static string ChooseMode(string type, string? asked, BackupEntry? source)
    {
        var defaultMode = type == HsmTypes.Oldest ? "FIPS" : null;
        var mode = asked ?? source?.Mode ?? defaultMode ?? throw Refusal.Invalid($"Mode is required for HsmType {type}: FIPS or NON_FIPS.");
        if (type == HsmTypes.Oldest && mode != "FIPS")
        {
            throw Refusal.Invalid($"HsmType {type} supports the mode FIPS only.");
        }

        if (source is not null && source.Mode != mode)
        {
            throw Refusal.Invalid($"The backup is of a cluster in mode {source.Mode}. It can't be restored into a cluster in mode {mode}.");
        }

        if (source is { HsmType: HsmTypes.Newest } && type != source.HsmType)
        {
            throw Refusal.Invalid($"The backup is of a cluster of type {source.HsmType}. It can't be restored into a cluster of type {type}.");
        }

        return mode;
    }

    private static int? ReadRetentionDays(JsonObject input)
    {
        if (input["BackupRetentionPolicy"] is not JsonObject policy)
        {
            return null;
        }

        var value = policy.OptionalText("Type") is "DAYS" ? policy.OptionalText("Value") : null;
        return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var days) && days is >= MinRetention and <= MaxRetention
            ? days
            : throw Refusal.Invalid($"BackupRetentionPolicy must have the type DAYS and a value from {MinRetention} to {MaxRetention}.");
    }
}
