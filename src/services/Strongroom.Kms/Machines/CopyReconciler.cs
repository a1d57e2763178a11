using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>
/// Removes the differences between this machine's copy of the deployment's records and the KMS's store. The store decides. The copy gives it
/// something only in three cases: the machine's first import, changes that were queued, and a store that went back. Not thread-safe.
/// </summary>
internal sealed class CopyReconciler(
    RecordStore store,
    DeploymentRecords records,
    RightsGate rights,
    Withdrawals withdrawals,
    IMachine? machine,
    TimeProvider time,
    ILogger log
)
{
    private readonly DeploymentWriter _writer = new(store);

    /// <inheritdoc cref="Withdrawals.UndonePolicies"/>
    public string[] UndonePolicies => withdrawals.UndonePolicies;

    /// <summary>Takes one crash-safe step to reconcile the store and this machine's copy of its records.</summary>
    /// <returns>The copy if it is up to date. Null if more steps are needed.</returns>
    public async Task<LocalRecords?> TakeStepAsync(StoredDeployment stored, RecordHome home, CancellationToken cancel)
    {
        var local = records.TryReadLocal() ?? SetAsideDamagedCopy(stored);
        if (local.Home == RecordHome.File)
        {
            // From now on, commands no longer change the records that are about to be imported.
            records.Update(current => current with { Home = home });
            return null;
        }

        var isImported = stored.Records.Find(Receipt.Imports, records.Machine) is not null;
        var isCopyNewer = local.Revision > (stored.Head?.Revision ?? 0) && IsSameDeployment(stored.Records, local.Committed);
        switch (stored.Head?.Stage)
        {
            case null or DeploymentStage.WentBack or DeploymentStage.Recovered when isCopyNewer:
            case DeploymentStage.Complete when isCopyNewer && isImported && !store.IsShared:
                // The store is older than this machine's copy, so it gets the copy's records.
                var copyRecords = machine?.KeepSecrets(local.Committed, stored.Records) ?? local.Committed;
                var newer = stored.Records.WritesTo(VaultSecret.AssumeRead(copyRecords));
                if (await _writer.WriteAsync(stored, newer, DeploymentStage.WentBack, local.Revision, cancel))
                {
                    log.BroughtForward(newer.Length);
                }

                return null;
            case null or DeploymentStage.Importing or DeploymentStage.WentBack:
                // The store has no complete head yet. Write one.
                await _writer.WriteAsync(stored, [], stored.Head?.Stage ?? DeploymentStage.Importing, copied: 0, cancel);
                return null;
        }

        if (!isImported)
        {
            await ImportAsync(stored, local, cancel);
            return null;
        }

        var isSameDeployment = IsSameDeployment(local.Committed, stored.Records);
        var withSecrets = isSameDeployment ? machine?.KeepSecrets(stored.Records, local.Committed) : null;
        if (withSecrets is not null && withSecrets != stored.Records)
        {
            await CatchUpStoreAsync(stored, stored.Records.WritesTo(VaultSecret.AssumeRead(withSecrets)), cancel);
            return null;
        }

        if (withdrawals.PlanRepeatedDeletions(stored.Records) is [_, ..] deletions)
        {
            await CatchUpStoreAsync(stored, deletions, cancel);
            return null;
        }

        bool IsUnapplied(QueuedChange change) => stored.Records.Find(Receipt.QueuedChanges, change.Id) is null;
        if (Array.Find(local.Queue, IsUnapplied) is { } queued)
        {
            await DeploymentWriter.WithTimeLimitAsync(limit => ApplyAsync(stored, queued, limit), cancel);
            return null;
        }

        var alreadyLogged = UndonePolicies;
        withdrawals.RecordRevokedRights(local.Committed, stored.Records);
        foreach (var holder in UndonePolicies.Except(alreadyLogged))
        {
            log.PolicyChangeUndone(holder);
        }

        var copied = records.Update(latest => latest.Version == local.Version ? CopyOf(stored, latest, home) : latest);
        return copied.Queue is [] && IsUpToDate(copied, stored) ? copied : null;
    }

    // Record sets of the same deployment share an import receipt. If `first` has none yet, it fits any deployment.
    private static bool IsSameDeployment(RecordSet first, RecordSet second)
    {
        var imports = first.All(Receipt.Imports);
        return !imports.Any() || imports.Any(receipt => second.Find(Receipt.Imports, receipt.Id) == receipt);
    }

    private static bool IsUpToDate(LocalRecords local, StoredDeployment stored) =>
        local.Revision == stored.Head!.Revision && local.Committed.WritesTo(stored.Records) is [];

    // Returns the copy with the store's records. Unchanged parts are reused, so that a start needs no disk write.
    private static LocalRecords CopyOf(StoredDeployment stored, LocalRecords local, RecordHome home) =>
        local with
        {
            Committed = IsUpToDate(local, stored) ? local.Committed : stored.Records,
            Revision = stored.Head!.Revision,
            Home = home,
            IsWithdrawn = false,
            Queue = local.Queue is [] ? local.Queue : [],
        };

    private async Task CatchUpStoreAsync(StoredDeployment stored, RecordWrite[] writes, CancellationToken cancel)
    {
        if (await _writer.CommitAsync(stored, writes, cancel))
        {
            log.BroughtForward(writes.Length);
        }
    }

    private async Task ImportAsync(StoredDeployment stored, LocalRecords local, CancellationToken cancel)
    {
        var machineId = records.Machine;
        var now = time.GetUtcNow();
        var isUnused = machine is not null && machine.IsUnused(local.WithQueue());
        var joined = RecordImport.Join(stored.Records, local, machineId, isUnused, now);
        var writes = stored.Records.WritesTo(joined.Without(Receipt.AwaitedImports, awaited => awaited.Id == machine?.Server));
        await rights.RequireForImportAsync(stored.Records, writes, cancel);
        var receipt = Receipt.Write(Receipt.Imports, machineId, now);
        if (await _writer.WriteAsync(stored, [.. writes, receipt], DeploymentStage.Complete, copied: 0, cancel))
        {
            log.Imported(machineId, writes.Length);
        }
    }

    // Commits a queued change, or only its receipt if it is refused. False if another commit came first.
    private async Task<bool> ApplyAsync(StoredDeployment stored, QueuedChange change, CancellationToken cancel)
    {
        var isAccepted = change.HasSameBasis(stored.Records) && !await rights.LacksApprovalAsync(stored.Records, change, cancel);
        var paths = string.Join(", ", change.Writes.Select(write => write.Path));
        var receipt = Receipt.Write(Receipt.QueuedChanges, change.Id, time.GetUtcNow());
        var operation = isAccepted ? RightsGain.Describe(stored.Records, change.Writes) : null;
        RecordWrite[] writes = isAccepted ? [.. change.Writes, receipt] : [receipt];
        Task<bool> WriteAsync() => _writer.WriteAsync(stored, writes, DeploymentStage.Complete, copied: 0, cancel);
        if (!await rights.WriteLoggedAsync(operation, WriteAsync))
        {
            return false;
        }

        if (isAccepted)
        {
            log.QueuedChangeApplied(paths);
        }
        else
        {
            log.QueuedChangeRefused(paths);
        }

        return true;
    }

    // Moves a damaged local copy aside, but only if the store has already imported this machine's records.
    // Before the import, that file is the only copy. It then stays, and Update throws because of the damage.
    private LocalRecords SetAsideDamagedCopy(StoredDeployment stored)
    {
        if (stored.Records.Find(Receipt.Imports, records.Machine) is not null)
        {
            records.SetAsideIfDamaged();
        }

        return records.Update(local => local);
    }
}
