using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Removing;

/// <summary>Removes an HSM on any machine from its cluster, and reports whether its keys are destroyed.</summary>
public sealed class HsmRemoval(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private const string LoginsGoOn = "Logins go on, but programs that connect again must log in again";
    private const string NotErased = $"so it may still have the old keys. {LoginsGoOn}";
    private const string OnlyDeleted = $"Its folder is deleted, but a copy may still have the old keys. {LoginsGoOn}";
    private const string EndsTickets = "If you remove it as lost, programs that connect again must log in again.";

    private static readonly TimeSpan NoteAfter = TimeSpan.FromSeconds(10);

    /// <param name="receiptFile">For an HSM on another machine: its proof that it has destroyed its keys.</param>
    /// <param name="credentials">The admins who approve this, at least one.</param>
    public async Task RunAsync(string? clusterId, string id, string? receiptFile, WireAdminWord[] credentials, CancellationToken cancel)
    {
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(clusterId);
        var epoch = await ReadEpochAsync(cluster, cancel);
        if (clusters.Hsms(cluster).FirstOrDefault(listed => listed.Hsm == id) is not { } hsm)
        {
            await RemoveRemoteAsync(cluster, id, receiptFile, epoch, credentials, cancel);
            return;
        }

        var membership = new HsmMembership(layout, time);
        var removal = await NoteIfSlowAsync($"Still removing {id}. If it does not answer, this takes more than a minute.", () =>
            membership.RemoveAsync(cluster, hsm, credentials, cancel)
        );
        progress.Done(
            removal switch
            {
                Removal.Erased => $"{id} has destroyed its keys and is removed",
                Removal.NeverJoined => $"{id} had not joined {cluster.Cluster} yet, and is deleted",
                _ => $"{id} is removed; it did not serve. {OnlyDeleted}",
            }
        );
        if (removal != Removal.NeverJoined)
        {
            await ReportEpochAsync(cluster, epoch, cancel);
            ReceiverBacklog.Report(layout, cluster.Cluster, id, progress);
            progress.Line($"The audit logs of removed HSMs are in {Path.GetDirectoryName(layout.LostAudit(HsmId.Parse(id)))}.");
        }
    }

    /// <summary>Says why an HSM would be removed as lost, and how to avoid that.</summary>
    /// <returns>Null if it would not be lost, or if the person has no other choice.</returns>
    public async Task<string?> FindLossWarningAsync(DeployedCluster cluster, string id, bool hasReceipt, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        if (Array.Find(clusters.Hsms(cluster), listed => listed.Hsm == id) is { } hsm)
        {
            return await FindLocalLossWarningAsync(hsm, cancel);
        }

        if (hasReceipt || (await clusters.DescribeAsync(cluster, cancel)).Hsms.All(member => member.Hsm != id))
        {
            return null;
        }

        return $"{id} is on another machine, so its keys would stay on its disk. {EndsTickets} "
            + "To avoid that, run `strongroom hsm leave` there, and add --receipt here.";
    }

    private async Task<string?> FindLocalLossWarningAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var hasReceipt = new ErasureReceiptFile(ErasureReceiptFile.PathOf(layout, hsm)).Exists;
        if (hasReceipt || !layout.HasJoined(hsm.Id) || RootOfTrustFiles.IsZeroized(layout.Hsm(hsm.Id)))
        {
            return null;
        }

        var reader = new StatusReader(layout, time) { WaitsForBusyHsms = true };
        var note = $"Waiting for {hsm.Hsm} to answer.";
        var status = await NoteIfSlowAsync(note, () => reader.ReadHsmAsync(hsm.Hsm, cancel));
        if (status.State is HsmRunState.Active or HsmRunState.Initialized)
        {
            return null;
        }

        var remedy = status switch
        {
            { State: HsmRunState.Sealed } => "unseal it first",
            { State: HsmRunState.Down, IsSilent: false, IsSupervised: false } => $"start it first with `{OwnService.StartCommand(layout.Root)}`",
            _ => "repair it first",
        };
        return $"{hsm.Hsm} is {status.State.ToText()}, so it can't prove that it has destroyed its keys. {EndsTickets} To avoid that, {remedy}.";
    }

    // Runs the work, and shows the note if it is slow. It takes about a minute to tell a hung HSM from a busy one.
    private async Task<T> NoteIfSlowAsync<T>(string note, Func<Task<T>> work)
    {
        var workTask = work();
        Task endOrTimeout = workTask.WaitAsync(NoteAfter, time);
        await endOrTimeout.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!workTask.IsCompleted)
        {
            progress.Note(note);
        }

        return await workTask;
    }

    private async Task RemoveRemoteAsync(
        DeployedCluster cluster,
        string id,
        string? receiptFile,
        ulong epochBefore,
        WireAdminWord[] credentials,
        CancellationToken cancel
    )
    {
        var receipt = receiptFile is null ? null : await new ErasureReceiptFile(receiptFile).ReadAsync(cancel);
        var wasMember = (await new ClusterControl(layout).DescribeAsync(cluster, cancel)).Hsms.Any(hsm => hsm.Hsm == id);
        Func<Task<ReadOnlyMemory<byte>>>? giveReceipt = receipt is null ? null : () => Task.FromResult<ReadOnlyMemory<byte>>(receipt);
        await new HsmMembership(layout, time).RemoveRemoteAsync(cluster, id, giveReceipt, credentials, cancel);
        if (!wasMember)
        {
            progress.Done($"{id} was removed from {cluster.Cluster} before");
            return;
        }

        progress.Done(receipt is null ? $"{id} is removed; it is on another machine, {NotErased}" : $"{id} has destroyed its keys and is removed");
        await ReportEpochAsync(cluster, epochBefore, cancel);
        ReceiverBacklog.Report(layout, cluster.Cluster, id, progress);
        progress.Line(
            "On the HSM's machine, run `strongroom cluster delete` to delete its files. If that machine has other HSMs of the cluster, run `strongroom hsm delete` there instead. The removed HSM's audit log stays on that machine."
        );
        await LeftKmsServers.ReportAsync(layout, cluster, id, credentials[0], progress, cancel);
    }

    private async Task ReportEpochAsync(DeployedCluster cluster, ulong epochBefore, CancellationToken cancel)
    {
        var epoch = await ReadEpochAsync(cluster, cancel);
        progress.Line(
            epoch > epochBefore
                ? $"The cluster has begun epoch {epoch} with a new cluster key."
                : "This run has begun no new epoch. An interrupted run may have done so."
        );
    }

    private async Task<ulong> ReadEpochAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        return status.Hsms.Where(hsm => hsm.Cluster == cluster.Cluster).Select(hsm => hsm.Epoch).DefaultIfEmpty().Max();
    }
}
