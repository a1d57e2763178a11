using Strongroom.Audit;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.HsmHost.Trust.Shares;
using Strongroom.HsmHost.Trust.Tpm;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

// How an HSM gets its root key: from a file or the TPM, from a passphrase, or from shares.
internal sealed partial class HsmLife
{
    private const string WaitsForPassphrase = "waits for its passphrase";
    private const string NotSealed = "this HSM is not sealed";
    private static readonly TimeSpan AskTpmEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SharesLast = TimeSpan.FromHours(1);

    // Only life cycle steps (LifeSteps) change these fields.
    private GivenShares? _given;
    private volatile string? _tpmTrouble;

    // Whether recovery shares opened this HSM. Then it does not use its TPM, until the root of trust is set again.
    private volatile bool _isRecovered;

    private RootOfTrust Trust => _trust ?? throw _trustDamage!;

    private string TrustName => _trust?.Name ?? _state.Hsm.RootOfTrust.Name();

    /// <summary>Unseals the HSM with its passphrase.</summary>
    /// <returns>False if the passphrase is wrong. This answer is delayed longer after each wrong passphrase.</returns>
    public Task<bool> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                if (_root is not null || !Trust.Kind.HasPassphrase())
                {
                    throw new NotNowException(_root is null ? $"this HSM has no passphrase: {_waitsFor}" : NotSealed);
                }

                if (await TryPassphraseAsync(passphrase, cancel) is not { } root)
                {
                    if (_failedUnseals.Add())
                    {
                        _ = await DestroyAsync($"after {_state.Hsm.ZeroizeAfterFailedUnseals} wrong passphrases", ZeroizeAloneWithin);
                        throw new NotNowException(Zeroization.Describe(_state.Path));
                    }

                    await _guesses.PunishAsync(cancel);
                    Log.WrongPassphrase(_logger, _guesses.Wrong);
                    return false;
                }

                _isRecovered = false;
                await OpenForPeopleAsync(root, [Trust.Name], cancel);
                return true;
            },
            cancel
        );

    /// <summary>Takes one holder's share. The share that reaches the threshold unseals the HSM.</summary>
    /// <exception cref="ShareException">The share is refused. The shares that were given before still count.</exception>
    public Task<GiveShareReply> GiveShareAsync(ReadOnlyMemory<byte> text, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                if (_root is not null || Trust.Described?.Shares?.Set is not { } set)
                {
                    throw new NotNowException(_root is null ? $"this HSM has no shares: {_waitsFor}" : NotSealed);
                }

                var given = _given ?? new GivenShares(set);
                var holder = given.Add(text.Span).Name;
                if (_given is null)
                {
                    _given = given;
                    _ = ExpireAsync(given);
                }

                Log.ShareGiven(_logger, holder, given.Count, set.Threshold);
                var reply = new GiveShareReply(holder, (ulong)given.Count, (ulong)set.Threshold);
                _waitsFor = SealedCause();
                if (given.AreEnough)
                {
                    await OpenWithSharesAsync(given, set, cancel);
                }

                return reply;
            },
            cancel
        );

    // Part of the start. If the TPM does not release the key, the HSM stays sealed and does not fail, so that recovery shares can open it.
    private async Task OpenUnattendedAsync(CancellationToken cancel)
    {
        RootKey? root = null;
        var earlierTrouble = _tpmTrouble;
        try
        {
            root = Trust.OpenUnattended();
            _tpmTrouble = null;
        }
        catch (TpmException refused)
        {
            _tpmTrouble = refused.Message;
            _ = refused.IsTemporary ? AskTpmLaterAsync(cancel) : null;
        }

        if ((earlierTrouble is null || root is not null) && TpmLeftovers.RemoveUnused(_state.Path) is { } left)
        {
            Log.Banner(_logger, left);
        }

        if (root is not null)
        {
            ForgetShares();
            _isRecovered = false;
            await WhenPossibleAsync(() => OpenAsync(root, cancel), cancel);
            Log.Reached(_logger, _state.Hsm.Hsm, State.ToString());
            return;
        }

        _waitsFor = SealedCause();
        if (earlierTrouble is null || earlierTrouble != _tpmTrouble)
        {
            Log.Sealed(_logger, _waitsFor, _state.Path);
        }
    }

    private Task AskTpmLaterAsync(CancellationToken cancel) =>
        LaterAsync(AskTpmEvery, () => _root is null ? OpenUnattendedAsync(cancel) : Task.CompletedTask, cancel);

    private Task ExpireAsync(GivenShares given) =>
        LaterAsync(
            SharesLast,
            () =>
            {
                if (ReferenceEquals(_given, given))
                {
                    ForgetShares();
                    _waitsFor = SealedCause();
                }

                return Task.CompletedTask;
            },
            CancellationToken.None
        );

    private async Task LaterAsync(TimeSpan delay, Func<Task> step, CancellationToken cancel)
    {
        try
        {
            await Task.Delay(delay, _clock, cancel);
            await StepAsync(step, cancel);
        }
        catch (Exception ended) when (ended is NotNowException or OperationCanceledException)
        {
            // This HSM is stopping, or has failed and logged the reason.
        }
    }

    private async Task<RootKey?> TryPassphraseAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        try
        {
            return await Trust.UnsealAsync(passphrase, cancel);
        }
        catch (TpmException refused)
        {
            _tpmTrouble = refused.Message;
            _waitsFor = SealedCause();
            throw new NotNowException(_waitsFor);
        }
    }

    private async Task OpenWithSharesAsync(GivenShares given, ShareSet set, CancellationToken cancel)
    {
        var holders = given.Holders;
        RootKey root;
        using (var combined = given.Combine())
        {
            ForgetShares();
            root = Trust.OpenWithShares(combined.Span)
                ?? throw new StateException($"the shares are right, but {_state.File(RootFile.Item)} was changed. Put back a copy of it, or restore a backup");
        }

        DiskRollback.RequireAcceptanceIfFound(_state, Trust, root);
        _isRecovered = Trust.Kind.HasTpm();
        var kind = _isRecovered ? "recovery shares" : "shares";
        await OpenForPeopleAsync(root, holders.Select(holder => $"{kind} of set {set.Id}: {holder}"), cancel);
    }

    // Writes one event for each holder, because the text of an event has a maximum length.
    private async Task OpenForPeopleAsync(RootKey root, IEnumerable<string> events, CancellationToken cancel)
    {
        _guesses.Forgive();
        _failedUnseals.Reset();
        ForgetShares();
        await OpenOnceAsync(root, cancel);
        _tpmTrouble = null;
        Log.Reached(_logger, _state.Hsm.Hsm, State.ToString());
        if (_unaccepted is not null)
        {
            new PendingEvents(_state, root).Add(AuditOperation.Unseal, events);
        }

        foreach (var text in events)
        {
            await RecordAsync(AuditOperation.Unseal, text);
        }
    }

    private void ForgetShares()
    {
        _given?.Dispose();
        _given = null;
    }

    // `strongroom status` distinguishes a sealed HSM from a starting one by the words "recovery shares".
    private string SealedCause()
    {
        if (Trust.Described?.Shares?.Set is not { } set || (Trust.Kind.HasPassphrase() && _tpmTrouble is null && _given is null))
        {
            return WaitsForPassphrase;
        }

        var shares = _given is null ? set.Summary : $"{set.Summary}; given so far by {string.Join(", ", _given.Holders)}";
        return LifeSteps.Shorten(
            !Trust.Kind.HasTpm() ? $"waits for shares of {shares}"
            : _tpmTrouble is null ? $"waits for recovery shares of {shares}"
            : $"{_tpmTrouble}. To start without the TPM, enter recovery shares of {shares}: strongroom unseal --shares"
        );
    }
}
