using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Settings;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>
/// The background work after each new epoch, whatever began it: confirms the key, re-encrypts the records and destroys old keys. It also
/// carries out the schedule. Every HSM does this work, and all progress is in the store.
/// </summary>
internal sealed class RotationWork(
    TimeProvider clock,
    Action<string> notice,
    Func<ulong, bool> keepClusterKeys,
    SealedStore store,
    ClusterKeys keys,
    NewKeys newKeys,
    OldKeys oldKeys,
    InnerSecrets secrets,
    Journal journal
) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // Allows one round at a time.
    private readonly SemaphoreSlim _working = new(1);

    // Replaced by the loop before each round, completed by any thread.
    private volatile TaskCompletionSource _wake = new();

    public async Task RunAsync(CancellationToken cancel)
    {
        while (true)
        {
            _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await RunDueStepsAsync(cancel);
            await _wake.Task.WaitAsync(Interval, clock, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Wake() => _wake.TrySetResult();

    /// <summary>Does everything that is due now. After a temporary failure, such as a full disk, the next round continues.</summary>
    public async Task RunDueStepsAsync(CancellationToken cancel)
    {
        await _working.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_working);
        try
        {
            await BeginScheduledAsync(cancel);
            await ConfirmNewestKeyAsync(cancel);

            // Re-encrypt all records in batches. Before each batch, end old login tickets if that has become due.
            do
            {
                await CommitIfDueAsync(newKeys.EndOldTickets, cancel);
            } while (await store.Resealer.ResealBatchAsync(cancel, secrets.Reseal));

            while (await CommitIfDueAsync(oldKeys.NextStep, cancel)) { }
            await DestroyOldKeysAsync();
        }
        catch (Exception temporary) when (temporary is StoreException { Fatal: false } or SecretArenaFullException or AuditFailedException { LacksRoom: true })
        {
            notice($"the rotation of the cluster key waits: {temporary.Message}");
        }
    }

    public void Dispose() => _working.Dispose();

    private async Task BeginScheduledAsync(CancellationToken cancel)
    {
        // The commit checks the schedule again, because another HSM may have begun the epoch meanwhile.
        if (newKeys.IsScheduledNow && await CommitAsync(view => newKeys.IsScheduledNow ? newKeys.BeginEpoch(view, isOrdered: false) : [], cancel))
        {
            await journal.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {keys.CurrentEpoch}, by the schedule");
        }
    }

    private async Task ConfirmNewestKeyAsync(CancellationToken cancel)
    {
        ulong epoch = keys.CurrentEpoch;
        // Store the keys of all epochs (from 0 on) before confirming. This fails if the disk is full.
        if (newKeys.MustConfirm && keepClusterKeys(0))
        {
            await CommitAsync(_ => newKeys.Confirm(epoch), cancel);
        }
    }

    private async Task DestroyOldKeysAsync()
    {
        // keepClusterKeys stores only the keys from that epoch on. If it succeeds, drop the older ones from memory too.
        if (oldKeys.DestructibleBefore is { } oldest && keepClusterKeys(oldest))
        {
            keys.DropBefore(oldest);
            await journal.RecordAsync(AuditOperation.DestroyClusterKeys, $"before epoch {oldest}");
        }
    }

    // Calls step twice: first to avoid a needless wait for the store, then inside the commit, where the result counts.
    private async Task<bool> CommitIfDueAsync(Func<Change[]> step, CancellationToken cancel) => step().Length > 0 && await CommitAsync(_ => step(), cancel);

    private async Task<bool> CommitAsync(Func<ISealedView, Change[]> step, CancellationToken cancel)
    {
        CommitResult<bool> result = await store.Committer.CommitAsync(
            view =>
            {
                view.Version(ClusterSettings.Path); // Makes the commit depend on the settings.
                return Proposal.Write(true, step(view));
            },
            cancel
        );
        return result.Status == ChangeStatus.Committed;
    }
}
