using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Databases;
using Strongroom.Kms.Deletion;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Trail;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>
/// Does the work that is due by the clock: rotations, the expiry of imported material, deletions, and old files of the trail.
/// If some work fails, the records still show that it is due. It is tried again a minute later.
/// </summary>
internal sealed class KmsWork(
    RecordStore records,
    KmsState state,
    KeyChange changes,
    Rotating rotating,
    KeyStoreConnections connections,
    LastUses uses,
    ScheduledDeletions deletions,
    KeyTokenRenewal renewal,
    KeyCheck check,
    OwnEvents events,
    PassedTime passed,
    TimeProvider time,
    ILogger log
)
{
    private const int GrantsPerCommit = 100;
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestPollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestRetryPause = TimeSpan.FromSeconds(5);

    // A server that shares its records needs an HSM to write them, and the HSMs may have stopped first.
    private static readonly TimeSpan ShutdownWriteLimit = TimeSpan.FromSeconds(3);

    private readonly Lock _starting = new();
    private Task _newestRun = Task.CompletedTask;

    public int KeyCount => state.KeyCount;

    /// <inheritdoc cref="KeyTokenRenewal.Trouble"/>
    public string? Trouble => renewal.Trouble;

    public async Task RunAsync(CancellationToken stop)
    {
        await Background.RepeatAsync(Interval, time, DoDueAsync, stop);
        using var deadline = new CancellationTokenSource(records.IsShared ? ShutdownWriteLimit : Timeout.InfiniteTimeSpan);
        await RunOrLogFailureAsync("last uses", () => uses.WriteAsync(records, deadline.Token));
    }

    public Task PollCheckRequestsAsync(CancellationToken stop) =>
        Background.RepeatAfterPauseAsync(RequestPollInterval, TimeProvider.System, RunRequestedCheckAsync, stop);

    /// <summary>Queues a run of the due work. Parallel runs could both compress the same trail file.</summary>
    public Task DoDueAsync(CancellationToken cancel)
    {
        lock (_starting)
        {
            var earlier = _newestRun;
            return _newestRun = Task.Run(() => DoDueAfterAsync(earlier, cancel), CancellationToken.None);
        }
    }

    private async Task RunRequestedCheckAsync(CancellationToken cancel)
    {
        if (check.IsRequested)
        {
            await DoDueAsync(cancel);
            var pause = check.IsRequested ? RequestRetryPause : TimeSpan.Zero; // A request that is still open is retried later.
            await Background.PauseAsync(pause, TimeProvider.System, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task DoDueAfterAsync(Task earlier, CancellationToken cancel)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        passed.Look(); // Updates the record of how much time has really passed.
        var isAsked = check.IsRequested;
        await RunOrLogFailureAsync("deletions that the HSMs know of", () => deletions.CompareAsync(isAsked, cancel));
        var now = time.GetUtcNow();
        foreach (var key in state.Keys.Select(known => known.Record))
        {
            if (key.DeletionWait is not null)
            {
                await RunOrLogFailureAsync(key.Arn, () => AdvanceDeletionAsync(key, cancel));
            }
            else if (key.Materials.FirstOrDefault(IsExpired) is { } expired)
            {
                await RunOrLogFailureAsync(key.Arn, () => events.RunAsync("DeleteExpiredKeyMaterial", key, () => ExpireAsync(key, expired, cancel)));
            }
            else if (key.NextRotation <= now && KeyStates.Of(key) == KeyState.Enabled && (key.IsPrimary || !key.IsMultiRegion))
            {
                await RunOrLogFailureAsync(key.Arn, () => rotating.RotateAsync(key, Guid.NewGuid().ToString(), isOnDemand: false, cancel));
            }
        }

        foreach (var due in state.Kmip.Objects.Where(stored => !cancel.IsCancellationRequested && IsDeletionDue(stored, now)))
        {
            Task<JsonObject?> DeleteDueAsync() => records.ChangeAsync(set => DeleteObject(set, due), cancel);
            await RunOrLogFailureAsync(due.Arn, () => events.RunAsync("DeleteKmipObject", due, DeleteDueAsync));
        }

        await RunOrLogFailureAsync("new domain key of the HSMs", () => renewal.RunAsync(isAsked, cancel));
        await RunOrLogFailureAsync("last uses", () => uses.WriteAsync(records, cancel));
    }

    private bool IsDeletionDue(KmipObject stored, DateTimeOffset now) =>
        stored.Deletion is { } end && end <= now && passed.IsOver(end, KmipObject.WaitingPeriod);

    private bool IsExpired(Material material) => material.ValidTo is { } end && passed.IsOver(end, ImportOperations.MaxValidity);

    // Returns empty details for the log, or null if the object was restored meanwhile.
    private static JsonObject? DeleteObject(ChangeSet set, KmipObject due)
    {
        if (set.KmipObject(due.Id)?.Deletion != due.Deletion)
        {
            return null;
        }

        set.Delete(due.Path);
        return [];
    }

    // Returns the details for the log. Returns null if the material was deleted or imported again meanwhile.
    private async Task<JsonObject?> ExpireAsync(KeyRecord key, Material expired, CancellationToken cancel)
    {
        var hasExpired = false;
        await changes.ChangeAsync(key.Name, KeyNeed.None, Expire, cancel);
        return hasExpired ? new JsonObject { ["keyMaterialId"] = expired.Id } : null;

        KeyRecord Expire(KeyRecord old)
        {
            hasExpired = old.Materials.Any(other => other.Id == expired.Id && other.ValidTo == expired.ValidTo);
            return hasExpired ? old.WithoutMaterial(expired.Id) : old;
        }
    }

    // Cancels a deletion during its waiting period if a database still needs the key. Otherwise, tells the HSMs of
    // the deletion, and deletes the key once its waiting period is over.
    private async Task AdvanceDeletionAsync(KeyRecord key, CancellationToken cancel)
    {
        if (NeededKeys.IsEndingTooEarly(state, key) && !KeyDeletion.IsWaitOver(key, passed))
        {
            await events.RunAsync("CancelKeyDeletion", key, async () =>
            {
                await deletions.CancelAsync(key, cancel);
                return [];
            });
            return;
        }

        await deletions.InformHsmsAsync(key, cancel);
        if (!KeyDeletion.IsWaitOver(key, passed))
        {
            return;
        }

        if (key.Store is not null && state.IsAvailable(key))
        {
            await records.RequirePermission(cancel);
            var keyStore = await connections.GetOrOpenAsync(key, cancel);
            await keyStore.DeleteKeyAsync(key, cancel);
        }
        else if (key.IsBeingCreated && state.Store(key.StorePlace) is not null)
        {
            // The key was never finished, but may be in the cluster. It is deleted once the key store reconnects.
            return;
        }

        // The result is the event's details: empty after a deletion, and null if nothing was deleted.
        await events.RunAsync("DeleteKey", key, async () => await DeleteAsync(key, cancel) ? [] : null);
        log.KeyDeleted(key.Arn);
    }

    // The grants are deleted first, because a multi-Region key can return to this region, and must not find them then.
    // If this process stops in between, the next one still finds the key and continues.
    private async Task<bool> DeleteAsync(KeyRecord key, CancellationToken cancel)
    {
        foreach (var grants in state.GrantsOf(key.Name).ById.Values.Chunk(GrantsPerCommit))
        {
            await records.ChangeAsync(set => DeleteGrants(set, grants), cancel);
        }

        return await records.ChangeAsync(DeleteKey, cancel);

        void DeleteGrants(ChangeSet set, GrantRecord[] grants)
        {
            if (set.Key(key.Name) is { DeletionWait: not null })
            {
                Array.ForEach(grants, grant => set.Delete(grant.Path));
            }
        }

        bool DeleteKey(ChangeSet set)
        {
            if (set.Key(key.Name) is not { DeletionWait: not null } old || old.Deletion != key.Deletion)
            {
                return false; // Meanwhile, the key was deleted, or its deletion was cancelled or rescheduled.
            }

            set.Delete(old.Name.Path);
            set.Delete(LastUse.PathOf(old.Name));
            foreach (var alias in set.State.AliasesOf(old.Name))
            {
                set.Delete(AliasRecord.PathOf(old.Region, old.Account, alias));
            }

            foreach (var other in KeyChange.InOtherRegions(set, old))
            {
                set.Put(WithoutReplicaIn(other, old.Region, time.GetUtcNow()));
            }

            return true;
        }
    }

    // Removes a region from a key's replicas. If the key is a primary that is scheduled for deletion,
    // its waiting period begins when the last replica is removed.
    private static KeyRecord WithoutReplicaIn(KeyRecord key, string region, DateTimeOffset now)
    {
        string[] remainingRegions = [.. key.ReplicaRegions.Where(name => name != region)];
        var beginsWait = key.IsPrimary && key.DeletionWait is not null && remainingRegions.Length == 0;
        return key with { ReplicaRegions = remainingRegions, Deletion = beginsWait ? now.AddDays(key.DeletionWait!.Value) : key.Deletion };
    }

    private async Task RunOrLogFailureAsync(string subject, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failed) when (failed is AwsException or IOException or UnauthorizedAccessException)
        {
            log.WorkFailed(subject, failed.Message);
        }
        catch (OperationCanceledException)
        {
            // The next process does this work.
        }
    }
}
