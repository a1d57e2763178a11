using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Gets the HSM's root key from a file, the TPM or an external key, from a passphrase, or from shares, and opens the HSM with it.</summary>
internal sealed class UnsealingSteps(
    StateDirectory state,
    RunningHsm running,
    TrustInUse trust,
    HeadCounting counting,
    ZeroizingSteps zeroizing,
    SlowedGuesses guesses,
    StepRunner steps,
    ILogger logger
)
{
    private static readonly TimeSpan AskAgainEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SharesExpireAfter = TimeSpan.FromHours(1);

    private readonly FailedUnseals _failedUnseals = new(state);
    private GivenShares? _shares; // Only steps use it.

    /// <summary>Whether the HSM is sealed although it got its key in a planned restart.</summary>
    public bool HasRefusedHandedKey
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <returns>False if the passphrase is wrong. This answer is delayed longer after each wrong passphrase.</returns>
    public Task<bool> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                RequireSealed();
                if (!trust.Current.Kind.HasPassphrase())
                {
                    throw new NotNowException($"this HSM has no passphrase: {running.WaitsFor.Text}");
                }

                if (await TryPassphraseAsync(passphrase, cancel) is not { } root)
                {
                    if (_failedUnseals.CountAndCheckLimit()) // True when the limit of wrong passphrases is reached.
                    {
                        _ = await zeroizing.DestroyAsync($"after {state.Hsm.ZeroizeAfterFailedUnseals} wrong passphrases", ZeroizingSteps.SlowDiskTimeLimit);
                        throw new NotNowException(Zeroization.Describe(state.Path));
                    }

                    await guesses.DelayWrongGuessAsync(cancel);
                    Log.WrongPassphrase(logger, guesses.WrongGuesses);
                    return false;
                }

                trust.IsRecovered = false;
                await OpenAndAuditAsync(root, [trust.Current.Name], cancel);
                return true;
            },
            cancel
        );

    /// <summary>Takes one holder's share. The share that reaches the threshold unseals the HSM.</summary>
    /// <exception cref="ShareException">The share is refused. The shares that were given before still count.</exception>
    public Task<GiveShareReply> GiveShareAsync(ReadOnlyMemory<byte> text, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                RequireSealed();
                if (trust.Current.Described?.Shares?.Set is not { } set)
                {
                    throw new NotNowException($"this HSM has no shares: {running.WaitsFor.Text}");
                }

                // Add throws for a wrong share, so only a valid share can set _shares and start its time limit.
                var shares = _shares ?? new GivenShares(set);
                var holder = shares.Add(text.Span).Name;
                if (_shares is null)
                {
                    _shares = shares;
                    _ = ExpireSharesLaterAsync(shares);
                }

                Log.ShareGiven(logger, holder, shares.Count, set.Threshold);
                var reply = new GiveShareReply(holder, (ulong)shares.Count, (ulong)set.Threshold);
                running.WaitsFor = DescribeWhySealed();
                if (shares.AreEnough)
                {
                    await OpenWithSharesAsync(shares, set, cancel);
                }

                return reply;
            },
            cancel
        );

    /// <summary>Unseals the HSM without a person, if its root of trust allows that.</summary>
    /// <remarks>If the TPM or external key fails, the HSM stays sealed, so that recovery shares can open it.</remarks>
    public Task OpenUnattendedAsync(CancellationToken cancel)
    {
        if (!trust.Current.Kind.HasExternalKey())
        {
            return OpenWithAsync(trust.Current.OpenUnattended, cancel);
        }

        _ = AskExternalKeyAsync(trust.Current, cancel);
        return Task.CompletedTask;
    }

    /// <summary>Unseals the HSM after a planned restart, with the root key that it handed to itself.</summary>
    /// <remarks>HandedAnchor makes the HSM refuse a state that was rolled back during the restart.</remarks>
    public async Task OpenHandedAsync(HandedKey handed, CancellationToken cancel)
    {
        if (!ClusterIdentity.Exists(state) || handed.Take(trust.Current, state.Hsm.Hsm) is not { } root)
        {
            handed.Dispose();
            HasRefusedHandedKey = true;
            Log.Banner(logger, "The HSM's files were changed during its restart, so it stays sealed");
            await OpenUnattendedAsync(cancel);
            return;
        }

        trust.IsRecovered = handed.IsRecovered;
        running.HandedAnchor = handed.Anchor;
        await running.RetryUntilPossibleAsync(() => OpenAsync(root, cancel), cancel);
        running.LogState();
    }

    public void ForgetShares()
    {
        _shares?.Dispose();
        _shares = null;
    }

    // Asks the external key outside the step lock. A device that hangs then blocks neither recovery shares nor a stop.
    private async Task AskExternalKeyAsync(RootOfTrust externalTrust, CancellationToken cancel)
    {
        var gettingRootKey = Task.Factory.StartNew(externalTrust.OpenUnattended, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await ((Task)gettingRootKey).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isKeyUsed = false; // Stays false if the HSM was unsealed or stopped meanwhile.
        await steps.RunLaterAsync(
            TimeSpan.Zero,
            () =>
            {
                isKeyUsed = running.Root is null;
                var getKeyOrThrow = gettingRootKey.GetAwaiter().GetResult;
                return isKeyUsed ? OpenWithAsync(getKeyOrThrow, cancel) : Task.CompletedTask;
            },
            cancel
        );
        if (!isKeyUsed && gettingRootKey.IsCompletedSuccessfully)
        {
            (await gettingRootKey)?.Dispose();
        }
    }

    private void RequireSealed()
    {
        if (running.Root is not null)
        {
            throw new NotNowException("this HSM is not sealed");
        }
    }

    // Gets the root key without a person, and opens the HSM. Without a key, the HSM stays sealed and logs why.
    private async Task OpenWithAsync(Func<RootKey?> getRootKey, CancellationToken cancel)
    {
        RootKey? root = null;
        var earlierTrouble = trust.Trouble;
        try
        {
            root = getRootKey();
            trust.Trouble = null;
        }
        catch (Exception refused) when (refused is TpmException or ExternalKeyException)
        {
            // Retry after any fault of an external key, because it can be repaired while the HSM waits.
            // This is safe: the process that uses the key never repeats a refused PIN.
            trust.Trouble = refused.Message;
            if (refused is ExternalKeyException or TpmException { IsTemporary: true })
            {
                _ = RetryUnsealLaterAsync(cancel);
            }
        }

        var failsAgain = earlierTrouble is not null && root is null;
        if (!failsAgain && TpmLeftovers.RemoveUnused(state.Path) is { } leftovers)
        {
            Log.Banner(logger, leftovers);
        }

        if (root is not null)
        {
            ForgetShares();
            trust.IsRecovered = false;
            await running.RetryUntilPossibleAsync(() => OpenAsync(root, cancel), cancel);
            running.LogState();
            return;
        }

        running.WaitsFor = DescribeWhySealed();
        var isAlreadyLogged = earlierTrouble is not null && earlierTrouble == trust.Trouble;
        if (!isAlreadyLogged)
        {
            Log.Sealed(logger, running.WaitsFor.Text, state.Path);
        }
    }

    private Task RetryUnsealLaterAsync(CancellationToken cancel) =>
        steps.RunLaterAsync(AskAgainEvery, () => running.Root is null ? OpenUnattendedAsync(cancel) : Task.CompletedTask, cancel);

    private Task ExpireSharesLaterAsync(GivenShares given) =>
        steps.RunLaterAsync(
            SharesExpireAfter,
            async () =>
            {
                if (ReferenceEquals(_shares, given))
                {
                    ForgetShares();
                    running.WaitsFor = DescribeWhySealed();
                }
            },
            CancellationToken.None
        );

    private async Task<RootKey?> TryPassphraseAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        try
        {
            return await trust.Current.UnsealAsync(passphrase, cancel);
        }
        catch (TpmException refused)
        {
            trust.Trouble = refused.Message;
            running.WaitsFor = DescribeWhySealed();
            throw new NotNowException(running.WaitsFor.Text);
        }
    }

    private async Task OpenWithSharesAsync(GivenShares given, ShareSet set, CancellationToken cancel)
    {
        var holders = given.Holders;
        RootKey root;
        using (var combined = given.Combine())
        {
            ForgetShares();
            root = trust.Current.OpenWithShares(combined.Span)
                ?? throw new StateException($"the shares are right, but {state.File(RootFile.Item)} was changed. Put back a copy of it, or restore a backup");
        }

        new RootKeyChange(state, root).FinishIfInterrupted();
        DiskRollback.RequireAcceptanceIfFound(state, trust.Current, root);
        trust.IsRecovered = trust.Current.Kind.HasRecoveryShares();
        var kind = trust.IsRecovered ? "recovery shares" : "shares";
        await OpenAndAuditAsync(root, holders.Select(holder => $"{kind} of set {set.Id}: {holder}"), cancel);
    }

    // Opens the HSM after a passphrase or shares were entered, and logs the events.
    // Each share holder gets a separate event, because an event's text must be short.
    private async Task OpenAndAuditAsync(RootKey root, IEnumerable<string> events, CancellationToken cancel)
    {
        guesses.ResetDelay();
        _failedUnseals.Reset();
        ForgetShares();
        await OpenWithoutRetryAsync(root, cancel);
        trust.Trouble = null;
        running.LogState();
        if (running.Unaccepted is not null)
        {
            new PendingEvents(state, root).Add(AuditOperation.Unseal, events);
        }

        foreach (var text in events)
        {
            await running.RecordAsync(AuditOperation.Unseal, text);
        }
    }

    // Does not wait for the store, because a person is waiting for the answer.
    private async Task OpenWithoutRetryAsync(RootKey root, CancellationToken cancel)
    {
        running.WaitsFor = new(SealedReason.Opening, "is being opened");
        try
        {
            await running.ProbeStoreAsync(cancel);
            await OpenAsync(root, cancel);
        }
        catch (Exception temporary) when (PassingFault.IsTemporary(temporary) && running.Cluster is null)
        {
            root.Dispose();
            var (reason, text) = DescribeWhySealed();
            text += $". It was unsealed, but could not open the cluster: {PassingFault.Describe(temporary)}";
            running.WaitsFor = new(reason, ProtocolText.Cut(text));
            throw new NotNowException($"{PassingFault.Describe(temporary)}. Unseal this HSM again then");
        }
    }

    private async Task OpenAsync(RootKey root, CancellationToken cancel)
    {
        var keyChange = new RootKeyChange(state, root);
        keyChange.FinishIfInterrupted();
        await running.OpenAsync(root, cancel);
        keyChange.DiscardDrafts();
        state.Used.Change(RootOfTrust.Items, trust.Current.RemoveEarlierFiles);
        state.Used.Add(MemberKey.Item); // Needed, although the start reads this file only after a new epoch has begun.

        counting.StartCounting();
    }

    private WaitCause DescribeWhySealed()
    {
        var expectsPassphrase = trust.Current.Kind.HasPassphrase() && trust.Trouble is null && _shares is null;
        if (trust.Current.Described?.Shares?.Set is not { } set || expectsPassphrase)
        {
            return new(SealedReason.Passphrase, "waits for its passphrase");
        }

        var shares = _shares is null ? set.Summary : $"{set.Summary}; given so far by {string.Join(", ", _shares.Holders)}";
        if (!trust.Current.Kind.HasRecoveryShares())
        {
            return new(SealedReason.Shares, ProtocolText.Cut($"waits for shares of {shares}"));
        }

        var text = trust.Trouble is null
            ? $"waits for recovery shares of {shares}"
            : $"{trust.Trouble}. To start without the {trust.Current.Kind.UnsealerName()}, enter recovery shares of {shares}: strongroom unseal --shares";
        return new(SealedReason.RecoveryShares, ProtocolText.Cut(text));
    }
}
