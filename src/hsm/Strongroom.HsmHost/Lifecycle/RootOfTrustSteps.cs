using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Changes the root of trust of an unsealed HSM.</summary>
internal sealed class RootOfTrustSteps(
    StateDirectory state,
    RunningHsm running,
    TrustInUse trust,
    HeadCounting counting,
    SlowedGuesses guesses,
    StepRunner steps,
    ILogger logger
)
{
    /// <summary>Replaces the root of trust, the root key and the cluster key. The caller must prove that it can open the present root of trust.</summary>
    /// <returns>Null if the proof is wrong.</returns>
    public Task<SetRootOfTrustReply?> SetAsync(SetRootOfTrustRequest request, CancellationToken cancel) =>
        RunChangeAsync(request, externalKey: default, cancel);

    /// <inheritdoc cref="SetAsync(SetRootOfTrustRequest, CancellationToken)"/>
    public Task<SetRootOfTrustReply?> SetAsync(SetExternalRootRequest request, CancellationToken cancel) =>
        RunChangeAsync(
            new(request.RootOfTrust, request.ShareSet, Tpm: null, Pcrs: null, request.Passphrase, request.Shares, NewPassphrase: default, request.NewShares),
            (request.Key, request.VariablesFile),
            cancel
        );

    /// <summary>Replaces the shares for an approved job.</summary>
    /// <remarks>
    /// <see cref="RequireNewSharesAsync"/> checks that the present share holders have agreed at one of the HSMs.
    /// Without their consent, admins could get shares that open the backups.
    /// </remarks>
    public async Task ReplaceSharesAsync(string shareSet, CancellationToken cancel)
    {
        if (trust.Current is not { Described.Shares.Set: var presentSet } || trust.Current.Kind.HasPassphrase())
        {
            throw new NotNowException($"its root of trust is {trust.Name}, whose shares only `strongroom root-of-trust set` on its machine can set");
        }

        if (presentSet.Statement != ShareSet.Parse(shareSet, "the job's set").Statement)
        {
            var withoutSecrets = new SetRootOfTrustRequest { RootOfTrust = trust.Name, ShareSet = shareSet };
            _ = await RunChangeAsync(withoutSecrets, externalKey: default, cancel, isOfJob: true)
                ?? throw new NotNowException("its root of trust does not open its root key");
        }
    }

    // Checks the caller's secrets, and then changes the root of trust. Returns null if the present secret is wrong.
    private Task<SetRootOfTrustReply?> RunChangeAsync(
        SetRootOfTrustRequest request,
        (string? Name, string? VariablesFile) externalKey,
        CancellationToken cancel,
        bool isOfJob = false
    ) =>
        steps.RunAsync<SetRootOfTrustReply?>(
            async () =>
            {
                _ = running.RequireUnsealed();

                var eventPrefix = $"root of trust of {state.Hsm.Hsm}: from {trust.Current.Name} to ";
                var wantedKind = RootOfTrustKinds.Find(request.RootOfTrust)?.Name() ?? "an unknown type";
                var previous = trust.Current;
                try
                {
                    var choice = ParseChoice(request, externalKey);
                    // Only a job that sets plain shares skips this proof. With a TPM or an external key, the
                    // HSM's Unix user could otherwise substitute their own.
                    var needsProof = !isOfJob || choice.Kind != RootOfTrustKind.Shares;
                    if (needsProof && !await HasPresentSecretAsync(request, choice, cancel))
                    {
                        await guesses.DelayWrongGuessAsync(cancel);
                        Log.WrongPassphrase(logger, guesses.WrongGuesses);
                        return null;
                    }

                    guesses.ResetDelay();
                    var variables = isOfJob ? null : await RequireConsentAsync(request, choice, cancel);
                    await RequireNewSharesAsync(request, choice, isOfJob, cancel);
                    var changeWarnings = await ChangeAsync(request, choice, eventPrefix + choice, variables, cancel);
                    Log.RootOfTrustChanged(logger, choice.ToString());
                    var warnings = changeWarnings.Append(TpmLeftovers.RemoveUnused(state.Path)).OfType<string>();
                    return new SetRootOfTrustReply(choice.ToString(), ProtocolText.Cut(string.Join('\n', warnings)));
                }
                catch (Exception failed) when (state.IsBetweenKeys)
                {
                    var cause = $"the new root of trust is installed, but the change is not complete: {failed.Message}. The next start completes it";
                    steps.Fail(new StateException(cause));
                    throw new NotNowException(cause);
                }
                catch (Exception refused)
                    when (refused is StateException or TpmException or ExternalKeyException or StoreException or IOException && IsInstalled(previous))
                {
                    throw new NotNowException($"the root of trust was not changed: {refused.Message}");
                }
                finally
                {
                    if (IsInstalled(previous)) // The change has failed.
                    {
                        _ = TpmLeftovers.RemoveUnused(state.Path);
                        if (running.Cluster is { } cluster)
                        {
                            await cluster.Module.Audit.RecordFailureAsync(AuditOperation.ChangeSetting, eventPrefix + wantedKind);
                        }
                    }
                }
            },
            cancel
        );

    private RootChoice ParseChoice(SetRootOfTrustRequest request, (string?, string?) externalKey)
    {
        if (RootOfTrustKinds.Find(request.RootOfTrust) is not { } kind || kind == RootOfTrustKind.File)
        {
            throw new StateException($"'{request.RootOfTrust}' can't be chosen. Choose {RootOfTrustKinds.NamesWithoutFile}");
        }

        var shareSet = request.ShareSet is { } json ? ShareSet.Parse(json, "the set") : null;
        return RootChoice.Of(kind, shareSet, request.Tpm, request.Pcrs, externalKey, trust.Current.Described);
    }

    private async Task<bool> HasPresentSecretAsync(SetRootOfTrustRequest request, RootChoice choice, CancellationToken cancel)
    {
        // The holders have just unsealed this HSM with recovery shares. They need not meet again only to seal the key
        // to the same TPM, with the same shares.
        if (
            trust.IsRecovered
            && trust.Current.Described is { Kind: RootOfTrustKind.Tpm2 } present
            && (choice.Kind, choice.Device, choice.Set?.Statement) == (present.Kind, present.Tpm!.Device, present.Shares!.Set.Statement)
        )
        {
            return true;
        }

        try
        {
            using var opened = await OpenPresentAsync();
            return opened is not null && opened.IsSameAs(running.Root!);
        }
        catch (Exception refused) when (refused is TpmException or ExternalKeyException)
        {
            throw new StateException($"{refused.Message}. Add --shares to use the recovery shares");
        }

        async Task<RootKey?> OpenPresentAsync()
        {
            var current = trust.Current;
            if (!request.Shares.IsEmpty)
            {
                return current.OpenWithShares(request.Shares.Span);
            }

            return current.Kind.HasPassphrase() ? await current.UnsealAsync(request.Passphrase, cancel) : current.OpenUnattended();
        }
    }

    // New shares, a new TPM or a new external key need either the present shares or the admins' approval.
    // Otherwise a caller who may only start the HSM could set their own, and then open the backups or the root key.
    // Returns the approved description of the external key's variables, or null if no approval was needed.
    private async Task<string?> RequireConsentAsync(SetRootOfTrustRequest request, RootChoice choice, CancellationToken cancel)
    {
        if (!request.Shares.IsEmpty || !ClusterIdentity.Exists(state) || trust.Current.Described is not { Shares.Set: var presentSet } present)
        {
            return null;
        }

        var addsNoTpm = choice.Device is null || choice.Device == present.Tpm?.Device;
        var addsNoKey = choice.External is null || choice.External == present.External?.Key;
        if (choice.Set?.Statement == presentSet.Statement && addsNoTpm && addsNoKey)
        {
            return null;
        }

        var variables = VariablesText.DescribeFile(choice.External?.VariablesFile, running.Root!);
        var tpm = choice.Device is null ? "" : $", in the TPM {choice.Device}";
        var sealedWhere = choice.External is { } key ? $", under the key {key}{variables}" : tpm;
        var operation = $"change the root of trust of {state.Hsm.Hsm} to {choice}{sealedWhere}, without the holders of {presentSet.Summary}";
        var approved = running is { State: HsmState.Active, Cluster: { } cluster }
            ? await cluster.Module.Approvals.TakeAsync(operation.ReplaceLineEndings(" "), Hsm.Settings.QuorumService.Cluster, cancel)
            : new Cause(Rv.FunctionRejected, "the HSM does not serve");
        if (!approved.IsOk)
        {
            throw new StateException($"it needs the present recovery shares (add --shares), or the admins' approval: {approved.Cause.Text}");
        }

        return variables;
    }

    // Checks that the new shares work. A job brings no shares, so it needs the present holders' recorded consent.
    private async Task RequireNewSharesAsync(SetRootOfTrustRequest request, RootChoice choice, bool isOfJob, CancellationToken cancel)
    {
        var oldSet = trust.Current.Described?.Shares?.Set;
        var jobs = running.Cluster?.Module.Jobs;
        if (isOfJob)
        {
            if (jobs?.HaveHoldersAgreed(oldSet!.Statement, choice.Set!.Statement) != true)
            {
                throw new StateException($"the holders of {oldSet!.Summary} have not shown their shares for this job");
            }

            return;
        }

        if (choice.NeedsProofOfShares(trust.Current.Described, arePresentSharesGiven: !request.Shares.IsEmpty))
        {
            ShareSlot.RequireWorking(choice.Set!, request.NewShares.Span, state.Hsm.Hsm);

            // If the present shares were given too, record the holders' consent, which a job needs at the other HSMs.
            var recordsConsent = !request.Shares.IsEmpty && jobs is not null;
            if (recordsConsent && await jobs!.RecordConsentAsync(oldSet!.Statement, choice.Set!.Statement, cancel) is { IsOk: false } failed)
            {
                throw new StateException(failed.Cause.Text);
            }
        }
    }

    // Replaces the root key. Returns warnings about what the earlier secret still opens. Skip the null entries.
    private async Task<string?[]> ChangeAsync(
        SetRootOfTrustRequest request,
        RootChoice choice,
        string eventText,
        string? approvedVariables,
        CancellationToken cancel
    )
    {
        var previous = trust.Current;
        var keepsShares = choice.Set is not null && choice.Set.Statement == previous.Described?.Shares?.Set.Statement;
        var keepsPassphrase = !choice.Kind.HasPassphrase() || CryptographicOperations.FixedTimeEquals(request.Passphrase.Span, request.NewPassphrase.Span);

        // A firmware update needs the key to be sealed to the TPM again, twice. Shares and passphrase stay the same
        // then, so the cluster key need not be replaced.
        var onlySealsAgain = choice.Kind.HasTpm() && choice.Kind == previous.Kind && keepsShares && keepsPassphrase;
        var hasCluster = ClusterIdentity.Exists(state);
        using var newRoot = RootKey.Generate(state.Hsm.Hsm);
        var head = running.Cluster?.Module.Newest ?? default;
        var newTrust = await DescribedRootOfTrust.PrepareAsync(state.Path, state.Hsm.Hsm, newRoot, choice, request.NewPassphrase, head, cancel);

        if (approvedVariables is not null && approvedVariables != VariablesText.DescribeFile(choice.External?.VariablesFile, running.Root!))
        {
            throw new StateException("the file of --external-key-env has changed since its approval. Repeat the command to open a new request");
        }

        // The event comes before the last step, so that no change is missing from the log.
        string[] events = choice.External is { } key ? [eventText, $"external key of {state.Hsm.Hsm}: {key.ShortName}"] : [eventText];
        foreach (var text in events)
        {
            await running.RecordAsync(AuditOperation.ChangeSetting, text);
        }

        if (running.Cluster is null && running.Unaccepted is not null)
        {
            new PendingEvents(state, running.Root!).Add(AuditOperation.ChangeSetting, events);
        }

        var isClosed = hasCluster && running.Cluster is null;
        using (var closedAnchor = isClosed ? AnchoredStore.OpenAnchor(state, running.Root!, CreationItem.Read(state, running.Root!).Cluster) : null)
        {
            var anchor = running.Cluster?.Anchor ?? closedAnchor;
            var change = new RootKeyChange(state, running.Root!);
            var replacesMemberKey = hasCluster && !onlySealsAgain;
            change.Run(newRoot, anchor, replacesMemberKey, newTrust.Install, isUnchanged: () => IsInstalled(previous));
        }

        trust.Replace(newTrust);
        counting.StartCounting();
        if (onlySealsAgain)
        {
            return [];
        }

        var keepsKey = choice.External is not null && choice.External.Name == previous.Described?.External?.Key.Name;
        var hasAppliedToJoin = !hasCluster && state.Has(MemberKey.Item);
        var obstacle = hasCluster ? await running.PublishMemberKeyAsync() : null;
        return
        [
            keepsShares ? "the shares are the same, so they also open later backups. If they have leaked, repeat the command with a new --share-set" : null,
            keepsKey ? "the external key is the same, so it also opens later backups" : null,
            choice.Kind.HasPassphrase() && keepsPassphrase ? "the passphrase is the same. If it has leaked, repeat the command with a new one" : null,
            hasAppliedToJoin ? "this HSM has applied to a cluster with a key that the earlier secret opens. Repeat the command when it has joined" : null,
            obstacle is null ? null : $"the cluster key is not replaced yet: {obstacle}. The HSM keeps trying",
        ];
    }

    // Reads root.json from disk, because a failed write may still have replaced it. Some roots of trust have none.
    private bool IsInstalled(RootOfTrust wanted) =>
        RootFile.Find(state.Path) is { } onDisk ? onDisk.Tag.AsSpan().SequenceEqual(wanted.Described?.Tag) : wanted.Described is null;
}
