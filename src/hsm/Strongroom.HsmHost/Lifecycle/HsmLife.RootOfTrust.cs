using Strongroom.Audit;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.HsmHost.Trust.Shares;
using Strongroom.HsmHost.Trust.Tpm;
using Strongroom.Store.Heads;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

// Changes the root of trust, advances the TPM's counter, and zeroizes the HSM.
internal sealed partial class HsmLife
{
    // A TPM's flash memory lasts for about 500,000 writes. At this rate, that is more than nine years if only one HSM uses the TPM.
    private static readonly TimeSpan CountAtMostEvery = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LookForNewHead = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ZeroizeWithin = TimeSpan.FromSeconds(1);

    // If no other process destroys the files, this one must wait for a slow disk. Otherwise the root key could survive.
    private static readonly TimeSpan ZeroizeAloneWithin = TimeSpan.FromSeconds(45);

    private readonly TaskCompletionSource _zeroized = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Only life cycle steps (LifeSteps) use these fields.
    private HeadPosition? _counted;
    private bool _isCounting;

    /// <summary>True from the beginning of a zeroization. The process must not end before <see cref="Zeroized"/> completes.</summary>
    public bool IsZeroizing
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Completes when this process has zeroized the HSM. The process must then end at once, because its memory contains keys.</summary>
    public Task Zeroized => _zeroized.Task;

    /// <summary>Encrypts the root key under another root of trust. The caller must prove that it can open the present one.</summary>
    /// <returns>Null if the proof is wrong.</returns>
    public Task<SetRootOfTrustReply?> SetRootOfTrustAsync(SetRootOfTrustRequest request, CancellationToken cancel) =>
        StepAsync<SetRootOfTrustReply?>(
            async () =>
            {
                _ = Unsealed();
                var change = $"root of trust of {_state.Hsm.Hsm}: from {Trust.Name} to ";
                var (wanted, previous) = (RootOfTrustKinds.Find(request.RootOfTrust)?.Name() ?? "an unknown type", Trust);
                try
                {
                    var choice = ChoiceOf(request);
                    if (!await IsProvenAsync(request, choice, cancel))
                    {
                        await _guesses.PunishAsync(cancel);
                        Log.WrongPassphrase(_logger, _guesses.Wrong);
                        return null;
                    }

                    _guesses.Forgive();
                    await ChangeAsync(request, choice, change + choice, cancel);
                    Log.RootOfTrustChanged(_logger, choice.ToString());
                    return new SetRootOfTrustReply(choice.ToString(), LifeSteps.Shorten(TpmLeftovers.RemoveUnused(_state.Path) ?? ""));
                }
                catch (Exception refused) when (refused is StateException or TpmException && IsInstalled(previous))
                {
                    throw new NotNowException(LifeSteps.Shorten($"the root of trust was not changed: {refused.Message}"));
                }
                finally
                {
                    if (IsInstalled(previous))
                    {
                        _ = TpmLeftovers.RemoveUnused(_state.Path);
                        await RecordFailureAsync(change + wanted);
                    }
                }
            },
            cancel
        );

    /// <summary>Stops serving and destroys the root key. This is not a step, because it must not wait for a backup or for the store.</summary>
    /// <param name="hsm">The id of this HSM, to confirm it.</param>
    /// <param name="reason">Completes the sentence "This HSM was zeroized".</param>
    public async Task ZeroizeAsync(string hsm, string reason)
    {
        if (hsm != _state.Hsm.Hsm)
        {
            throw new NotNowException($"this is {_state.Hsm.Hsm}, not {hsm}; nothing was zeroized");
        }

        // The command `strongroom-hsm zeroize` destroys the files too, so this process can remove its keys from memory without waiting for the disk.
        _ = await DestroyAsync(reason, ZeroizeWithin);
    }

    // This is a step, because a concurrent removal of an HSM could otherwise make the other HSMs rely on this one again.
    private async Task<Outcome<ZeroizeAsAdminReply>> ZeroizeAsAdminAsync(CallingInstance admin, Mandate mandate, CancellationToken cancel)
    {
        try
        {
            return await StepAsync(DecideAndZeroizeAsync, cancel);
        }
        catch (NotNowException)
        {
            return new Cause(Rv.FunctionFailed, "this HSM has failed, or can't use its store or its audit log. Run strongroom status on its machine");
        }

        async Task<Outcome<ZeroizeAsAdminReply>> DecideAndZeroizeAsync()
        {
            var (identity, cluster) = Serving();
            var left = await new Leaving(_state.Hsm.Hsm, identity, cluster.Identity, cluster.Module).BeginAsync(cancel);
            var decision = await cluster.Module.Zeroization.ConfirmAsync(admin, mandate, left);
            return decision.IsOk ? new ZeroizeAsAdminReply(await DestroyAsync("by an admin", ZeroizeAloneWithin)) : decision.Cause;
        }
    }

    // Returns whether everything was destroyed in time.
    private async Task<bool> DestroyAsync(string reason, TimeSpan within)
    {
        IsZeroizing = true;
        var destruction = Task.Run(() => Zeroization.Run(_state.Path, reason, _clock.GetUtcNow()));
        _ = _service?.StopListeningAsync(extraTime: within);
        _steps.TryFail($"this HSM was zeroized {reason}");
        Log.Zeroized(_logger, reason);

        // The next start completes the slower parts, and reports any failure. Only the files justify a long wait with keys in memory.
        var all = Task.WhenAll(destruction, Task.Run(() => RecordAsync(AuditOperation.EraseHsm, $"{_state.Hsm.Hsm} zeroized {reason}")));
        await Task.WhenAny(destruction, Task.Delay(within - ZeroizeWithin, _clock));
        await Task.WhenAny(all, Task.Delay(ZeroizeWithin, _clock));
        _zeroized.TrySetResult();
        return destruction.IsCompletedSuccessfully && await destruction is null;
    }

    private void RefuseIfZeroized()
    {
        if (Zeroization.HasBegun(_state.Path))
        {
            var trouble = Zeroization.Run(_state.Path, "", _clock.GetUtcNow());
            throw new StateException(Zeroization.Describe(_state.Path) + (trouble is null ? "" : $". Also, {trouble}"));
        }
    }

    private RootChoice ChoiceOf(SetRootOfTrustRequest request) =>
        RootOfTrustKinds.Find(request.RootOfTrust) is { } kind and not RootOfTrustKind.File
            ? RootChoice.Of(kind, request.ShareSet is { } set ? ShareSet.Parse(set, "the set") : null, request.Tpm, request.Pcrs, Trust.Described)
            : throw new StateException($"'{request.RootOfTrust}' can't be chosen. Choose passphrase, shares, tpm2 or tpm2+passphrase");

    private async Task<bool> IsProvenAsync(SetRootOfTrustRequest request, RootChoice choice, CancellationToken cancel)
    {
        // The share holders have just approved this state of the machine, so they need not meet again to seal the key to it.
        if (
            _isRecovered
            && Trust.Described is { Kind: RootOfTrustKind.Tpm2 } present
            && (choice.Kind, choice.Device, choice.Set?.Statement) == (present.Kind, present.Tpm!.Device, present.Shares!.Set.Statement)
        )
        {
            return true;
        }

        try
        {
            using var opened =
                !request.Shares.IsEmpty ? Trust.OpenWithShares(request.Shares.Span)
                : Trust.Kind.HasPassphrase() ? await Trust.UnsealAsync(request.Passphrase, cancel)
                : Trust.OpenUnattended();
            return opened is not null && opened.IsSameAs(_root!);
        }
        catch (TpmException refused)
        {
            throw new TpmException($"{refused.Message}. Add --shares to use the recovery shares");
        }
    }

    private async Task ChangeAsync(SetRootOfTrustRequest request, RootChoice choice, string change, CancellationToken cancel)
    {
        if (choice.NeedsProofOfShares(Trust.Described, arePresentSharesGiven: !request.Shares.IsEmpty))
        {
            ShareSlot.RequireWorking(choice.Set!, request.NewShares.Span, _state.Hsm.Hsm);
        }

        var next = await DescribedRootOfTrust.PrepareAsync(
            _state.Path,
            _state.Hsm.Hsm,
            _root!,
            choice,
            request.NewPassphrase,
            _cluster?.Module.Newest ?? default,
            cancel
        );

        // The event comes before the last step, so that no change is missing from the log.
        await RecordAsync(AuditOperation.ChangeSetting, change);
        if (_cluster is null && _unaccepted is not null)
        {
            new PendingEvents(_state, _root!).Add(AuditOperation.ChangeSetting, [change]);
        }

        next.Install();
        (_trust, _isRecovered, _tpmTrouble) = (next, false, null);
        BeginCounting();
    }

    // Reads the disk, because writing root.json can fail after the file was replaced.
    private bool IsInstalled(RootOfTrust trust) => RootFile.Find(_state.Path)?.Tag.AsSpan().SequenceEqual(trust.Described?.Tag) ?? trust.Described is null;

    private async Task RecordAsync(AuditOperation operation, string text)
    {
        if (_cluster is { } cluster)
        {
            await cluster.Module.Audit.RecordAsync(operation, text);
        }
    }

    private async Task RecordFailureAsync(string change)
    {
        if (_cluster is { } cluster)
        {
            await cluster.Module.Audit.RecordFailureAsync(AuditOperation.ChangeSetting, change);
        }
    }

    private void BeginCounting()
    {
        _counted = Trust.CounterOf(_root!)?.ReadHead()?.Position;
        if (Trust.Kind.HasTpm() && !_isCounting)
        {
            _isCounting = true;
            CountLater(LookForNewHead);
        }
    }

    private void CountLater(TimeSpan delay) =>
        _ = LaterAsync(
            delay,
            () =>
            {
                CountLater(CountNewHead() ? CountAtMostEvery : LookForNewHead);
                return Task.CompletedTask;
            },
            CancellationToken.None
        );

    // Returns whether it has used the TPM. A TPM that fails does not stop a running HSM, but the next start will need recovery shares.
    private bool CountNewHead()
    {
        if (_isRecovered || _cluster?.Module.Newest is not { } head || head.Position == _counted || Trust.CounterOf(_root!) is not { } counter)
        {
            return false;
        }

        try
        {
            counter.Advance(head);
            (_counted, _tpmTrouble) = (head.Position, null);
        }
        catch (Exception failed) when (failed is TpmException or StateException)
        {
            _tpmTrouble = failed.Message;
            Log.NotCounted(_logger, failed.Message);
        }

        return true;
    }
}
