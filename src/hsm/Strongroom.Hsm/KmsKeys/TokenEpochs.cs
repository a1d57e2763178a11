using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// Starts and ends the epochs of key tokens, so that deleted KMS keys can never be recovered. Within a day after a key is deleted, a new
/// epoch starts, and the KMS has all other keys re-encrypted under it. When the old epoch is not needed any more, every HSM destroys its
/// key. Then the deleted key can't be decrypted from any copy of the KMS's records.
/// A single mistake must not destroy all keys. So an epoch's key is destroyed only under two conditions: every KMS server has reported that
/// it has no token of the epoch, and no such token was used for as long as copies of the records are kept. <see cref="HeldEpochs"/> decides
/// about keys that the store does not list.
/// </summary>
internal sealed class TokenEpochs(
    ClusterView state,
    Committer committer,
    KeyTokenSecrets secrets,
    KeyTokenRing ring,
    TokenKeyExchange exchange,
    Journal journal,
    Clock clock,
    PassedTime passed,
    Action<string> notice
) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinEpochAge = TimeSpan.FromDays(1);
    private static readonly TimeSpan MaxEpochAge = TimeSpan.FromDays(30);
    private static readonly TimeSpan UseStoredEvery = TimeSpan.FromDays(1);
    private static readonly TimeSpan KeysArriveWithin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MaxMessageDelay = TimeSpan.FromDays(1);

    // Start time for epochs whose key was in the store. It is long ago, so that the next epoch starts at once, because copies of the store
    // contain the key.
    private static readonly DateTimeOffset LongAgo = DateTimeOffset.FromUnixTimeSeconds(1);

    private readonly KmsView _view = state.Kms;
    private readonly HeldEpochs _held = new(state.Kms, secrets.Epochs);

    // _stepping allows one step at a time. _wake ends the wait for the next step.
    private readonly SemaphoreSlim _stepping = new(1);
    private readonly SemaphoreSlim _wake = new(0, 1);

    /// <summary>Whether this HSM has the key of the KMS's tokens, and the store says so. Until then, it can't be the cluster's only HSM.</summary>
    public bool IsHolder => _view.Epochs.IsEmpty || (_held.CanSeal && exchange.HasConfirmed(_view.SealingEpoch));

    public async Task RunAsync(CancellationToken cancel)
    {
        while (true)
        {
            await RunDueStepsAsync(cancel);
            await _wake.WaitAsync(Interval, cancel);
        }
    }

    /// <summary>Does everything that is due now. After a temporary failure, such as a full disk, it tries again later.</summary>
    public async ValueTask RunDueStepsAsync(CancellationToken cancel)
    {
        passed.Look(); // records the time that has passed, even if nothing is due
        if (_view.Secrets.IsEmpty)
        {
            return;
        }

        await _stepping.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_stepping);
        try
        {
            // Read the other HSMs' commits first. If the store can't be reached, the next round tries again.
            if (!state.Membership.IsAlone && !(await committer.TryCatchUpAsync(cancel)).IsOk)
            {
                return;
            }

            bool hasStepped = true;
            while (hasStepped && secrets.TryLoad())
            {
                hasStepped = await StepAsync(cancel);
            }
        }
        catch (IOException failed)
        {
            notice($"the domain keys of the KMS can't be written ({failed.Message}): none is created or destroyed");
        }
    }

    /// <summary>Returns when the key of an epoch can be destroyed, or null for the newest epoch.</summary>
    public DateTimeOffset? DestructionTimeOf(TokenEpoch epoch) =>
        FindSuccessor(epoch) is { Begun: { } replaced } ? Max(replaced, epoch.Used) + state.Settings.KmsRetention : null;

    /// <summary>Returns the HSMs that lack a new epoch's key, or the KMS servers that still use an old epoch.</summary>
    public IReadOnlyList<string> ListBlockers(TokenEpoch epoch)
    {
        if (epoch.Begun is null)
        {
            return [.. exchange.ListMembersLacking(epoch.Number)];
        }

        if (FindSuccessor(epoch) is null)
        {
            return [];
        }

        var servers = _view.Servers.Values.Select(server => server.Name);
        var behind = servers.Where(server => _view.Renewals.GetValueOrDefault(server) <= epoch.Number);
        return [.. behind.Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns how long a server's oldest epoch has been outdated. Zero if it is the current one.</summary>
    public TimeSpan LagOf(string server)
    {
        ulong oldest = _view.Renewals.GetValueOrDefault(server);
        TokenEpoch? needed = _view.Epochs.Values.Where(epoch => epoch.Number >= oldest).MinBy(epoch => epoch.Number);
        if (needed is null || FindSuccessor(needed) is not { Begun: { } replaced })
        {
            return TimeSpan.Zero;
        }

        TimeSpan lag = clock.Wall - replaced;
        return lag > TimeSpan.Zero ? lag : TimeSpan.Zero;
    }

    public void Dispose()
    {
        _view.Changed = () => { };
        exchange.Dispose();
    }

    public void Wake()
    {
        try
        {
            _wake.Release();
        }
        catch (SemaphoreFullException)
        {
            // The loop is already awake.
        }
    }

    private static DateTimeOffset Max(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private TokenEpoch? FindSuccessor(TokenEpoch epoch) =>
        _view.Epochs.Values.Where(other => other.Number > epoch.Number && other.Begun is not null).MinBy(other => other.Number);

    // Does the first step that is due. Returns false if no step was done.
    private async ValueTask<bool> StepAsync(CancellationToken cancel)
    {
        // First record the keys that the store lacks. Otherwise a later step could reuse their epoch numbers.
        if (_held.HasUnlisted)
        {
            return (await committer.TryAsync(view => _held.ProposeMissingEpochs(view, clock.Wall), cancel)).IsOk;
        }

        return await TakeKeysOutOfStoreAsync(cancel)
            || _held.DestroyEnded()
            || await exchange.RequestOrReportAsync(cancel)
            || await exchange.AnswerAsync(cancel)
            || await BeginWaitingEpochAsync(cancel)
            || await CreateEpochAsync(cancel)
            || await StoreUseTimesAsync(cancel)
            || await EndEpochAsync(cancel)
            || await PruneDeletionsAsync(cancel);
    }

    // Finishes migration 2 of StoreMigrations, which needs every HSM. When all have reported that they have the
    // store's domain keys, it replaces each key in the store with the key's check value.
    private async ValueTask<bool> TakeKeysOutOfStoreAsync(CancellationToken cancel)
    {
        KmsSecret[] stored = [.. _view.Secrets.Values.Where(secret => secret.Epoch > 0)];
        if (stored.Length == 0 || exchange.ListMembersLacking(_view.NewestInStore).Any())
        {
            return false;
        }

        var changes = new List<Change>();
        foreach (KmsSecret secret in stored)
        {
            using SecretBuffer key = secrets.Open(secret);
            changes.Add(Put(new TokenEpoch(secret.Epoch, KeyTokenKeys.CheckValueOf(key.Span), LongAgo, clock.Wall)));
        }

        return await CommitIfDueAsync(
            isDue: () => stored.All(secret => _view.Secrets.ContainsKey(secret.Epoch)),
            reliesOn: [.. stored.Select(secret => KmsRecords.PathOfEpoch(secret.Epoch))],
            changes,
            cancel
        );
    }

    private async ValueTask<bool> BeginWaitingEpochAsync(CancellationToken cancel)
    {
        TokenEpoch? waiting = _view.Epochs.Values.Where(epoch => epoch.Begun is null).MaxBy(epoch => epoch.Number);
        if (waiting is null || ListBlockers(waiting).Count > 0)
        {
            return false;
        }

        bool isWritten = await CommitIfDueAsync(
            isDue: () => _view.Epochs.GetValueOrDefault(waiting.Number) is { Begun: null },
            reliesOn: [KmsRecords.PathOfEpoch(waiting.Number)],
            changes: [Put(waiting with { Begun = clock.Wall, Used = clock.Wall })],
            cancel
        );
        if (isWritten)
        {
            await LogAsync(AuditOperation.BeginTokenEpoch, waiting.Number);
        }

        return isWritten;
    }

    private async ValueTask<bool> CreateEpochAsync(CancellationToken cancel)
    {
        TokenEpoch? newest = _view.Epochs.Values.MaxBy(epoch => epoch.Number);
        if (_view.Servers.IsEmpty || !_held.HasNewest || !NeedsNewEpoch(newest))
        {
            return false;
        }

        // The first epoch begins at once. Later ones have no start time (null) until every HSM has their key.
        ulong number = Math.Max(newest?.Number ?? 0, secrets.Epochs.Newest) + 1;
        using SecretBuffer key = SecretBuffer.Random(ClusterKeys.KeyLength);
        secrets.Epochs.SaveToFile(number, key.Span);
        DateTimeOffset? begun = newest is null ? clock.Wall : null;
        var next = new TokenEpoch(number, KeyTokenKeys.CheckValueOf(key.Span), begun, clock.Wall);
        bool isWritten = await CommitIfDueAsync(
            isDue: () => _view.Epochs.Values.MaxBy(epoch => epoch.Number)?.Number == newest?.Number,
            reliesOn: [KmsRecords.PathOfEpoch(number), KmsRecords.PathOfEpoch((newest?.Number ?? 0) + 1)],
            changes: [Put(next)],
            cancel
        );

        if (isWritten)
        {
            return true;
        }

        // If another HSM has stored its key under this number first, ours was never used and is destroyed.
        bool isReplaced = _view.Epochs.GetValueOrDefault(number) is { } other && !_held.Has(other);
        return isReplaced && secrets.Epochs.Destroy(epoch => epoch == number);
    }

    private bool NeedsNewEpoch(TokenEpoch? newest)
    {
        if (newest is null)
        {
            return true;
        }

        if (newest.Begun is not { } begun)
        {
            return false; // the newest epoch must begin first
        }

        bool isOrderedByKms = newest.Number < _view.Rotation.Wanted;
        ulong requiredByCluster = state.Membership.Rotation?.MinTokenEpoch ?? 0;
        return isOrderedByKms || IsDueByAge(begun) || newest.Number < requiredByCluster;
    }

    // An epoch is replaced at MaxEpochAge. A deleted KMS key or a removed HSM shortens that to MinEpochAge.
    private bool IsDueByAge(DateTimeOffset begun)
    {
        TimeSpan age = passed.Look().Since(begun);
        if (age < MinEpochAge)
        {
            return false;
        }

        return age >= MaxEpochAge
            || _view.DeletionTimes.Values.Any(end => end > begun && ring.IsDeleted(end))
            || state.Membership.Removed.Any(removed => removed.At > begun);
    }

    // Stores the last use of each older epoch, at most once a day. A use postpones the destruction of the epoch's key.
    private async ValueTask<bool> StoreUseTimesAsync(CancellationToken cancel)
    {
        IEnumerable<TokenEpoch> recentlyUsed = ring.TakeUsedEpochs().Select(_view.Epochs.GetValueOrDefault).OfType<TokenEpoch>();
        TokenEpoch[] toUpdate = [.. recentlyUsed.Where(epoch => clock.Wall - epoch.Used >= UseStoredEvery)];
        return toUpdate.Length > 0
            && await CommitIfDueAsync(
                isDue: () => toUpdate.All(epoch => _view.Epochs.ContainsKey(epoch.Number)),
                reliesOn: [.. toUpdate.Select(epoch => KmsRecords.PathOfEpoch(epoch.Number))],
                changes: [.. toUpdate.Select(epoch => Put(epoch with { Used = clock.Wall }))],
                cancel
            );
    }

    // Deletes at most one epoch's record: the newest epoch if its key is lost, or the oldest if it has expired.
    private async ValueTask<bool> EndEpochAsync(CancellationToken cancel)
    {
        TokenEpoch? oldest = _view.Epochs.Values.MinBy(epoch => epoch.Number);
        if (_view.Epochs.Values.MaxBy(epoch => epoch.Number) is { Begun: null } lost && IsKeyLost(lost))
        {
            // The HSM that generated the key was removed before it could pass the key on.
            // Or the cluster was restored from a backup of that moment.
            return await CommitIfDueAsync(
                isDue: () => _view.Epochs.ContainsKey(lost.Number),
                reliesOn: [KmsRecords.PathOfEpoch(lost.Number)],
                changes: [Change.Delete(KmsRecords.PathOfEpoch(lost.Number))],
                cancel
            );
        }

        if (oldest is null || !CanDestroyKeyOf(oldest))
        {
            return false;
        }

        string path = KmsRecords.PathOfEpoch(oldest.Number);
        bool isWritten = await CommitIfDueAsync(
            isDue: () => _view.Epochs.GetValueOrDefault(oldest.Number) is { } current && CanDestroyKeyOf(current),
            reliesOn: [path, .. _view.Servers.Values.Select(server => KmsRecords.PathOfRenewal(server.Name))],
            changes: [Change.Delete(path)],
            cancel
        );
        if (isWritten)
        {
            await LogAsync(AuditOperation.EndTokenEpoch, oldest.Number);
        }

        return isWritten;
    }

    // A key is lost if no member has reported it, and waiting longer will not help.
    private bool IsKeyLost(TokenEpoch epoch)
    {
        bool isOverdue = passed.Look().Since(epoch.Used) > KeysArriveWithin;
        bool willNotArrive = isOverdue || (state.Membership.IsAlone && !_held.Has(epoch));
        return willNotArrive && !state.Membership.Members.Keys.Any(member => _view.HasKey(member, epoch.Number));
    }

    private bool CanDestroyKeyOf(TokenEpoch epoch) =>
        DestructionTimeOf(epoch) is { } due && passed.IsOver(due, state.Settings.KmsRetention) && _held.IsUnused(epoch.Number);

    // Removes two kinds of deletion records that are no longer needed:
    // - The key was deleted well before the oldest epoch began, so its tokens can't be decrypted any more.
    // - The deletion was cancelled so long ago that no older message can still arrive.
    private async ValueTask<bool> PruneDeletionsAsync(CancellationToken cancel)
    {
        TimeRecord now = passed.Look();
        DateTimeOffset? oldestEpochStart = _view.Epochs.Values.MinBy(epoch => epoch.Number)?.Begun;
        var ended = _view.DeletionTimes.Where(end => oldestEpochStart is { } begun && IsLongBefore(end.Value, begun));
        var cancelled = _view.Deletions.Values.Where(end => end.IsCancelled && now.Since(end.At) > MaxMessageDelay);
        var keyIds = ended.Select(end => end.Key).Concat(cancelled.Select(end => end.Key));
        Change[] changes = [.. keyIds.Take(Committer.ChangesPerProposal).Select(KmsRecords.PathOfDeletion).Select(Change.Delete)];
        return changes.Length > 0 && await CommitIfDueAsync(isDue: () => true, reliesOn: [], changes, cancel);

        // The gap must exceed MinEpochAge both by the wall clock and by the HSM's own count of elapsed time.
        bool IsLongBefore(DateTimeOffset end, DateTimeOffset begun) => end + MinEpochAge < begun && now.Since(end) > now.Since(begun) + MinEpochAge;
    }

    private static Change Put(TokenEpoch epoch) => Change.Put(KmsRecords.PathOfEpoch(epoch.Number), KmsRecords.Write(epoch));

    private async ValueTask LogAsync(AuditOperation operation, ulong epoch) => await journal.RecordAsync(operation, $"epoch {epoch} of key tokens");

    private async ValueTask<bool> CommitIfDueAsync(Func<bool> isDue, string[] reliesOn, IReadOnlyList<Change> changes, CancellationToken cancel)
    {
        bool wasDue = false;
        Outcome done = await committer.TryAsync(
            view =>
            {
                foreach (string path in reliesOn)
                {
                    view.Version(path); // makes the commit depend on the record
                }

                wasDue = isDue();
                return wasDue ? Proposal.Write(Outcome.Ok, [.. changes]) : Proposal.Refuse(Outcome.Ok);
            },
            cancel
        );
        return done.IsOk && wasDue;
    }
}
