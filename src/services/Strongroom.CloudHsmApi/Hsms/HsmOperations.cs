using System.Net;
using Strongroom.Client;
using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Work;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>CreateHsm and DeleteHsm. They only record what is to be done; the background work does it.</summary>
internal sealed class HsmOperations(ApiFile records, IHsmFleet fleet, ClusterWatch watch, BackgroundWork work, TimeProvider time, Troubles troubles)
{
    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var id = call.Input.Text("ClusterId");
        var (cluster, _) = await watch.RefreshAsync(ClusterOperations.RequireNotDeleting(records.Current.OwnCluster(call, id)), cancel);
        var zone = ZoneName.ToHsmZone(call.Region, call.Input.Text("AvailabilityZone"));
        if (cluster.Subnets.All(subnet => subnet.Zone != zone))
        {
            throw Refusal.Invalid($"Cluster {id} has no subnet in Availability Zone {call.Input.Text("AvailabilityZone")}.");
        }

        var address = call.Input.OptionalText("IpAddress");
        if (address is not null && !IPAddress.TryParse(address, out _))
        {
            throw Refusal.Invalid($"{address} is not an IP address.");
        }

        RequireRoomForHsm(records.Current, cluster);
        await RunCheckAsync(() => fleet.CheckNewAsync(cluster, zone!, address is null ? null : IPAddress.Parse(address), cancel));
        var task = new HsmTask(HsmId.New().Value, zone!, IsDeletion: false, time.GetUtcNow()) { Address = address };
        var changed = records.Change(record =>
        {
            var current = ClusterOperations.RequireNotDeleting(record.OwnCluster(call, id));
            RequireRoomForHsm(record, current);
            return record.With(current with { Tasks = [.. current.Tasks, task] });
        });
        BeginWork(id);
        return new JsonObject { ["Hsm"] = ClusterDocument.WriteHsm(changed.Find(id)!, task, trouble: null) };
    }

    public async Task<JsonObject> DeleteAsync(AwsCall call, CancellationToken cancel)
    {
        var id = call.Input.Text("ClusterId");
        var (cluster, snapshot) = await watch.RefreshAsync(ClusterOperations.RequireNotDeleting(records.Current.OwnCluster(call, id)), cancel);
        var hsm = RequireNamedHsm(call.Input, cluster, snapshot);
        while (!await TryDeleteAsync(call, id, hsm, snapshot, cancel)) { } // Repeats if another deletion interfered.

        BeginWork(id);
        return new JsonObject { ["HsmId"] = hsm.Hsm };
    }

    // Records the deletion. Returns false if another deletion has meanwhile changed whether this HSM is the last.
    // The caller must then try again.
    private async Task<bool> TryDeleteAsync(AwsCall call, string id, HsmSnapshot hsm, ClusterSnapshot snapshot, CancellationToken cancel)
    {
        var cluster = records.Current.OwnCluster(call, id);
        var isLast = IsLast(cluster);
        if (cluster.Stage != ClusterStage.New && snapshot.Hsms.Any(known => known.Hsm == hsm.Hsm))
        {
            await RunCheckAsync(() => fleet.CheckRemovalAsync(cluster, hsm.Hsm, isLast, cancel));
        }

        if (isLast && !IsBeingDeleted(cluster, hsm.Hsm))
        {
            records.PermitDeletion(id, $"{id}: delete its last HSM. Its backups can then be deleted without approvals");
        }

        var isCheckStillValid = true;
        records.Change(record =>
        {
            var current = record.OwnCluster(call, id);
            isCheckStillValid = IsLast(current) == isLast;

            if (!isCheckStillValid || IsBeingDeleted(current, hsm.Hsm))
            {
                return record;
            }

            // If no HSM will remain, any of the pending deletions may be the one that runs last.
            HsmTask MarkIfLast(HsmTask task) => task with { IsLast = task.IsLast || (task.IsDeletion && isLast) };

            // The deletion replaces the HSM's creation task, if it still has one.
            var otherTasks = current.Tasks.Where(task => task.Hsm != hsm.Hsm).Select(MarkIfLast);
            var deletion = new HsmTask(hsm.Hsm, hsm.Zone, IsDeletion: true, time.GetUtcNow())
            {
                IsLast = isLast,
                IsUnfinished = current.Tasks.Any(task => task.Hsm == hsm.Hsm),
            };
            return record.With(current with { Tasks = [.. otherTasks, deletion] });
        });
        return isCheckStillValid;

        // HSMs that are being deleted don't count.
        bool IsLast(ClusterEntry entry) => snapshot.Hsms.All(other => other.Hsm == hsm.Hsm || IsBeingDeleted(entry, other.Hsm));
    }

    private static bool IsBeingDeleted(ClusterEntry cluster, string hsm) => cluster.Tasks.Any(task => task.IsDeletion && task.Hsm == hsm);

    private void BeginWork(string cluster)
    {
        troubles.Forget(cluster);
        work.Wake();
    }

    private void RequireRoomForHsm(ApiRecord record, ClusterEntry cluster)
    {
        var existing = fleet.Read().Hsms.Where(hsm => hsm.Cluster == cluster.Cluster).Select(hsm => hsm.Hsm);
        var count = existing.Union(cluster.Tasks.Select(task => task.Hsm)).Count();
        if (count >= ClusterLimits.MaxHsms)
        {
            throw Refusal.Invalid($"Cluster {cluster.Cluster} already has the maximum of {ClusterLimits.MaxHsms} HSMs.");
        }

        if (count > 0 && cluster.Stage == ClusterStage.New)
        {
            throw Refusal.Invalid($"Cluster {cluster.Cluster} has an HSM and is in state UNINITIALIZED. Initialize it before you add another HSM.");
        }

        if (count == 0 && cluster.Stage == ClusterStage.Active && record.BackupToRestore(cluster) is null)
        {
            throw Refusal.Invalid($"Cluster {cluster.Cluster} has no HSM, and no backup from which its users and keys could be restored.");
        }
    }

    private static HsmSnapshot RequireNamedHsm(JsonObject input, ClusterEntry cluster, ClusterSnapshot snapshot)
    {
        var id = input.OptionalText("HsmId");
        var eni = input.OptionalText("EniId");
        var ip = input.OptionalText("EniIp");
        var named = id ?? eni ?? ip ?? throw Refusal.Invalid("One of HsmId, EniId and EniIp is required.");
        var pendingHsms = cluster.Tasks.Select(task => new HsmSnapshot(task.Hsm, task.Zone, task.Address ?? "", State: null, Cause: ""));
        bool Matches(HsmSnapshot hsm) => (id is null || hsm.Hsm == id) && (eni is null || hsm.EniId == eni) && (ip is null || hsm.Address == ip);
        return snapshot.Hsms.Concat(pendingHsms).FirstOrDefault(Matches) ?? throw Refusal.NotFound("HSM", named);
    }

    private static async Task RunCheckAsync(Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (Exception error) when (error is HsmRefusedException or RefusalException or HsmUnreachableException)
        {
            var cause = error is HsmRefusedException refusal ? refusal.Cause : error.Message;
            throw Refusal.Invalid(cause);
        }
    }
}
