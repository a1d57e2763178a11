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
internal sealed class TokenEpochs : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinEpoch = TimeSpan.FromDays(1);
    private static readonly TimeSpan MaxEpoch = TimeSpan.FromDays(30);
    private static readonly TimeSpan UseNoted = TimeSpan.FromDays(1);
    private static readonly TimeSpan KeysArrive = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LateMessages = TimeSpan.FromDays(1);

    // Start time for epochs whose key was in the store. It is long ago, so that the next epoch starts at once, because copies of the store
    // contain the key.
    private static readonly DateTimeOffset Stored = DateTimeOffset.FromUnixTimeSeconds(1);

    private readonly ClusterView _state;
    private readonly KmsView _view;
    private readonly Committer _committer;
    private readonly KeyTokenSecrets _secrets;
    private readonly KeyTokenRing _ring;
    private readonly TokenKeyExchange _exchange;
    private readonly HeldEpochs _held;
    private readonly Journal _journal;
    private readonly Clock _clock;
    private readonly PassedTime _passed;
    private readonly Action<string> _notice;

    // _stepping allows one step at a time. _wake ends the wait for the next step.
    private readonly SemaphoreSlim _stepping = new(1);
    private readonly SemaphoreSlim _wake = new(0, 1);

    public TokenEpochs(
        ClusterView state,
        Committer committer,
        KeyTokenSecrets secrets,
        KeyTokenRing ring,
        TokenKeyExchange exchange,
        Journal journal,
        Clock clock,
        PassedTime passed,
        Action<string> notice
    )
    {
        _state = state;
        _view = state.Kms;
        _committer = committer;
        _secrets = secrets;
        _ring = ring;
        _exchange = exchange;
        _journal = journal;
        _clock = clock;
        _passed = passed;
        _notice = notice;
        _held = new HeldEpochs(_view, secrets.Epochs);
        _view.Changed = Wake;
    }

    /// <summary>Whether the KMS's keys would be lost if this HSM were removed, although the cluster has other HSMs.</summary>
    public bool IsOnlyHolder(string hsm) =>
        !_view.Epochs.IsEmpty
        && !_state.Membership.IsAlone
        && !_state.Membership.Members.Keys.Any(other => other != hsm && _view.Holders.GetValueOrDefault(other)?.Newest >= _view.SealingEpoch);

    /// <summary>Whether this HSM has the key of the KMS's tokens, and the store says so. Until then, it can't be the cluster's only HSM.</summary>
    public bool IsHolder => _view.Epochs.IsEmpty || (_held.CanSeal && _exchange.HasConfirmed(_view.SealingEpoch));

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        while (true)
        {
            await FollowAsync(cancel);
            await _wake.WaitAsync(Interval, cancel);
        }
    }

    /// <summary>Does everything that is due now. After a temporary failure, such as a full disk, it tries again later.</summary>
    public async ValueTask FollowAsync(CancellationToken cancel)
    {
        _passed.Look();
        if (_view.Secrets.IsEmpty)
        {
            return;
        }

        await _stepping.WaitAsync(cancel);
        try
        {
            if (!_state.Membership.IsAlone && !(await _committer.TryLookAsync(cancel)).IsOk)
            {
                return;
            }

            while (_state.Membership.WrittenForm >= KmsRecords.FormOfKeptEpochs && _secrets.Follow() && await StepAsync(cancel)) { }
        }
        catch (IOException failed)
        {
            _notice($"the domain keys of the KMS can't be written ({failed.Message}): none is created or destroyed");
        }
        finally
        {
            _stepping.Release();
        }
    }

    /// <summary>Returns when the key of an epoch can be destroyed, or null for the newest epoch.</summary>
    public DateTimeOffset? DueOf(TokenEpoch epoch) => Next(epoch) is { Begun: { } over } ? Max(over, epoch.Used) + _state.Settings.KmsRetention : null;

    /// <summary>Returns the KMS servers or HSMs that prevent a due epoch from ending, or a new epoch from starting.</summary>
    public IReadOnlyList<string> WaitsFor(TokenEpoch epoch)
    {
        if (epoch.Begun is null)
        {
            return [.. _exchange.Lacking(epoch.Number)];
        }

        if (Next(epoch) is null)
        {
            return [];
        }

        return
        [
            .. _view
                .Servers.Values.Select(server => server.Name)
                .Where(server => _view.Renewals.GetValueOrDefault(server) <= epoch.Number)
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Returns for how long a server has held up the end of an old epoch; zero if it does not.</summary>
    public TimeSpan LagOf(string server) =>
        _view.Epochs.Values.Where(epoch => epoch.Number >= _view.Renewals.GetValueOrDefault(server)).MinBy(epoch => epoch.Number) is { } needed
        && Next(needed) is { Begun: { } over }
        && _clock.Wall - over is { Ticks: > 0 } lag
            ? lag
            : TimeSpan.Zero;

    public void Dispose()
    {
        _view.Changed = () => { };
        _exchange.Dispose();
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

    private TokenEpoch? Next(TokenEpoch epoch) =>
        _view.Epochs.Values.Where(other => other.Number > epoch.Number && other.Begun is not null).MinBy(other => other.Number);

    // Does the first step that is due. Returns false if there is none, or if it failed. Unlisted keys come before all other steps, because
    // those steps could give their numbers to other keys.
    private async ValueTask<bool> StepAsync(CancellationToken cancel) =>
        _held.HasUnlisted
            ? await ListKeysAsync(cancel)
            : await AdoptAsync(cancel)
                || _held.DestroyEnded()
                || await _exchange.FollowAsync(cancel)
                || await _exchange.AnswerAsync(cancel)
                || await UseNewestAsync(cancel)
                || await BeginAsync(cancel)
                || await NoteUsesAsync(cancel)
                || await EndAsync(cancel)
                || await ForgetEndsAsync(cancel);

    private async ValueTask<bool> ListKeysAsync(CancellationToken cancel) =>
        (await _committer.TryAsync(view => _held.ListUnlisted(view, _clock.Wall), cancel)).IsOk;

    // Deletes domain keys from the store as soon as every HSM has them. They were in the store until the cluster's HSMs were upgraded.
    private async ValueTask<bool> AdoptAsync(CancellationToken cancel)
    {
        KmsSecret[] stored = [.. _view.Secrets.Values.Where(secret => secret.Epoch > 0)];
        var changes = new List<Change>();
        foreach (KmsSecret secret in stored)
        {
            using SecretBuffer key = _secrets.Open(secret);
            if (!_secrets.Epochs.Keeps(secret.Epoch))
            {
                _secrets.Epochs.Keep(secret.Epoch, key.Span);
            }

            changes.Add(Put(new TokenEpoch(secret.Epoch, KeyTokenKeys.CheckOf(key.Span), Stored, _clock.Wall)));
        }

        if (stored.Length == 0 || _exchange.Lacking(_view.NewestInStore).Any())
        {
            return false;
        }

        return await WriteAsync(
            () => stored.All(secret => _view.Secrets.ContainsKey(secret.Epoch)),
            [.. stored.Select(secret => KmsRecords.PathOfEpoch(secret.Epoch))],
            changes,
            cancel
        );
    }

    private async ValueTask<bool> UseNewestAsync(CancellationToken cancel)
    {
        TokenEpoch? waiting = _view.Epochs.Values.Where(epoch => epoch.Begun is null).MaxBy(epoch => epoch.Number);
        return waiting is not null
            && WaitsFor(waiting).Count == 0
            && await WriteAsync(
                () => _view.Epochs.GetValueOrDefault(waiting.Number) is { Begun: null },
                [KmsRecords.PathOfEpoch(waiting.Number)],
                [Put(waiting with { Begun = _clock.Wall, Used = _clock.Wall })],
                cancel
            )
            && await NoteAsync(AuditOperation.BeginTokenEpoch, waiting.Number);
    }

    private async ValueTask<bool> BeginAsync(CancellationToken cancel)
    {
        TokenEpoch? newest = _view.Epochs.Values.MaxBy(epoch => epoch.Number);
        if (_view.Servers.IsEmpty || !_held.HasNewest || !IsDue(newest))
        {
            return false;
        }

        // The first epoch is used at once, because there is no other one.
        ulong number = Math.Max(newest?.Number ?? 0, _secrets.Epochs.Newest) + 1;
        using SecretBuffer key = SecretBuffer.Random(ClusterKeys.KeyLength);
        _secrets.Epochs.Keep(number, key.Span);
        var next = new TokenEpoch(number, KeyTokenKeys.CheckOf(key.Span), newest is null ? _clock.Wall : null, _clock.Wall);
        bool isWritten = await WriteAsync(
            () => _view.Epochs.Values.MaxBy(epoch => epoch.Number)?.Number == newest?.Number,
            [KmsRecords.PathOfEpoch(number), KmsRecords.PathOfEpoch((newest?.Number ?? 0) + 1)],
            [Put(next)],
            cancel
        );

        // If another HSM was faster, this key was never used.
        return isWritten || (_view.Epochs.GetValueOrDefault(number) is { } other && !_held.Has(other) && _secrets.Epochs.Destroy(epoch => epoch == number));
    }

    private bool IsDue(TokenEpoch? newest)
    {
        if (newest is null)
        {
            return true;
        }

        return newest.Begun is { } begun
            && (newest.Number < _view.Rotation.Wanted || IsDueByAge(begun) || newest.Number < _state.Membership.Rotation?.MinTokenEpoch);
    }

    private bool IsDueByAge(DateTimeOffset begun)
    {
        TimeSpan age = _passed.Look().Since(begun);
        if (age < MinEpoch)
        {
            return false;
        }

        return age >= MaxEpoch
            || _view.Ends.Values.Any(end => end > begun && _ring.HasEnded(end))
            || _state.Membership.Removed.Any(removed => removed.At > begun);
    }

    private async ValueTask<bool> NoteUsesAsync(CancellationToken cancel)
    {
        TokenEpoch[] used =
        [
            .. _ring.TakeUsed().Select(_view.Epochs.GetValueOrDefault).OfType<TokenEpoch>().Where(epoch => _clock.Wall - epoch.Used >= UseNoted),
        ];
        return used.Length > 0
            && await WriteAsync(
                () => used.All(epoch => _view.Epochs.ContainsKey(epoch.Number)),
                [.. used.Select(epoch => KmsRecords.PathOfEpoch(epoch.Number))],
                [.. used.Select(epoch => Put(epoch with { Used = _clock.Wall }))],
                cancel
            );
    }

    private async ValueTask<bool> EndAsync(CancellationToken cancel)
    {
        TokenEpoch? oldest = _view.Epochs.Values.MinBy(epoch => epoch.Number);
        if (
            _view.Epochs.Values.MaxBy(epoch => epoch.Number) is { Begun: null } lost
            && (_passed.Look().Since(lost.Used) > KeysArrive || (_state.Membership.IsAlone && !_held.Has(lost)))
            && !_state.Membership.Members.Keys.Any(member => _view.Holders.GetValueOrDefault(member)?.Newest >= lost.Number)
        )
        {
            // The HSM that generated its key was removed before another HSM received the key, or a backup of that moment was restored.
            return await WriteAsync(
                () => _view.Epochs.ContainsKey(lost.Number),
                [KmsRecords.PathOfEpoch(lost.Number)],
                [Change.Delete(KmsRecords.PathOfEpoch(lost.Number))],
                cancel
            );
        }

        return oldest is not null
            && IsOver(oldest)
            && await WriteAsync(
                () => _view.Epochs.GetValueOrDefault(oldest.Number) is { } now && IsOver(now),
                [KmsRecords.PathOfEpoch(oldest.Number), .. _view.Servers.Values.Select(server => KmsRecords.PathOfRenewal(server.Name))],
                [Change.Delete(KmsRecords.PathOfEpoch(oldest.Number))],
                cancel
            )
            && await NoteAsync(AuditOperation.EndTokenEpoch, oldest.Number);
    }

    private bool IsOver(TokenEpoch epoch) => DueOf(epoch) is { } due && _passed.IsOver(due, _state.Settings.KmsRetention) && _held.IsUnused(epoch.Number);

    // The tokens of these keys can't be decrypted any more, so their records are not needed.
    private async ValueTask<bool> ForgetEndsAsync(CancellationToken cancel)
    {
        TimeRecord now = _passed.Look();
        string[] gone = _view.Epochs.Values.MinBy(epoch => epoch.Number)?.Begun is not { } oldest
            ? []
            :
            [
                .. _view
                    .Ends.Where(end => end.Value + MinEpoch < oldest && now.Since(end.Value) > now.Since(oldest) + MinEpoch)
                    .Take(Committer.ChangesPerProposal)
                    .Select(end => KmsRecords.PathOfEnd(end.Key)),
            ];
        gone =
        [
            .. gone,
            .. _view
                .Deletions.Values.Where(word => word.IsCancelled && now.Since(word.At) > LateMessages)
                .Take(Committer.ChangesPerProposal - gone.Length)
                .Select(word => KmsRecords.PathOfEnd(word.Key)),
        ];
        return gone.Length > 0 && await WriteAsync(() => true, [], [.. gone.Select(Change.Delete)], cancel);
    }

    private static Change Put(TokenEpoch epoch) => Change.Put(KmsRecords.PathOfEpoch(epoch.Number), KmsRecords.Write(epoch));

    private async ValueTask<bool> NoteAsync(AuditOperation operation, ulong epoch)
    {
        await _journal.RecordAsync(operation, $"epoch {epoch} of key tokens");
        return true;
    }

    private async ValueTask<bool> WriteAsync(Func<bool> isDue, string[] reliesOn, IReadOnlyList<Change> changes, CancellationToken cancel)
    {
        bool written = false;
        Outcome done = await _committer.TryAsync(
            view =>
            {
                foreach (string path in reliesOn)
                {
                    view.Version(path);
                }

                written = isDue();
                return written ? Proposal.Write(Outcome.Ok, [.. changes]) : Proposal.Refuse(Outcome.Ok);
            },
            cancel
        );
        return done.IsOk && written;
    }
}
