using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Trust.Shares;
using Strongroom.HsmHost.Trust.Tpm;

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
    /// <summary>Encrypts the root key under another root of trust. The caller must prove that it can open the present one.</summary>
    /// <returns>Null if the proof is wrong.</returns>
    public Task<SetRootOfTrustReply?> SetAsync(SetRootOfTrustRequest request, CancellationToken cancel) =>
        steps.RunAsync<SetRootOfTrustReply?>(
            async () =>
            {
                _ = running.Unsealed();
                var change = $"root of trust of {state.Hsm.Hsm}: from {trust.Current.Name} to ";
                var (wanted, previous) = (RootOfTrustKinds.Find(request.RootOfTrust)?.Name() ?? "an unknown type", trust.Current);
                try
                {
                    var choice = ChoiceOf(request);
                    if (!await IsProvenAsync(request, choice, cancel))
                    {
                        await guesses.PunishAsync(cancel);
                        Log.WrongPassphrase(logger, guesses.Wrong);
                        return null;
                    }

                    guesses.Forgive();
                    await ChangeAsync(request, choice, change + choice, cancel);
                    Log.RootOfTrustChanged(logger, choice.ToString());
                    return new SetRootOfTrustReply(choice.ToString(), StepRunner.Shorten(TpmLeftovers.RemoveUnused(state.Path) ?? ""));
                }
                catch (Exception refused) when (refused is StateException or TpmException && IsInstalled(previous))
                {
                    throw new NotNowException(StepRunner.Shorten($"the root of trust was not changed: {refused.Message}"));
                }
                finally
                {
                    if (IsInstalled(previous))
                    {
                        _ = TpmLeftovers.RemoveUnused(state.Path);
                        await RecordFailureAsync(change + wanted);
                    }
                }
            },
            cancel
        );

    private RootChoice ChoiceOf(SetRootOfTrustRequest request) =>
        RootOfTrustKinds.Find(request.RootOfTrust) is { } kind and not RootOfTrustKind.File
            ? RootChoice.Of(kind, request.ShareSet is { } set ? ShareSet.Parse(set, "the set") : null, request.Tpm, request.Pcrs, trust.Current.Described)
            : throw new StateException($"'{request.RootOfTrust}' can't be chosen. Choose passphrase, shares, tpm2 or tpm2+passphrase");

    private async Task<bool> IsProvenAsync(SetRootOfTrustRequest request, RootChoice choice, CancellationToken cancel)
    {
        // The share holders have just approved this state of the machine, so they need not meet again to seal the key to it.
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
            using var opened =
                !request.Shares.IsEmpty ? trust.Current.OpenWithShares(request.Shares.Span)
                : trust.Current.Kind.HasPassphrase() ? await trust.Current.UnsealAsync(request.Passphrase, cancel)
                : trust.Current.OpenUnattended();
            return opened is not null && opened.IsSameAs(running.Root!);
        }
        catch (TpmException refused)
        {
            throw new TpmException($"{refused.Message}. Add --shares to use the recovery shares");
        }
    }

    private async Task ChangeAsync(SetRootOfTrustRequest request, RootChoice choice, string change, CancellationToken cancel)
    {
        if (choice.NeedsProofOfShares(trust.Current.Described, arePresentSharesGiven: !request.Shares.IsEmpty))
        {
            ShareSlot.RequireWorking(choice.Set!, request.NewShares.Span, state.Hsm.Hsm);
        }

        var next = await DescribedRootOfTrust.PrepareAsync(
            state.Path,
            state.Hsm.Hsm,
            running.Root!,
            choice,
            request.NewPassphrase,
            running.Cluster?.Module.Newest ?? default,
            cancel
        );

        // The event comes before the last step, so that no change is missing from the log.
        await running.RecordAsync(AuditOperation.ChangeSetting, change);
        if (running.Cluster is null && running.Unaccepted is not null)
        {
            new PendingEvents(state, running.Root!).Add(AuditOperation.ChangeSetting, [change]);
        }

        next.Install();
        trust.Replace(next);
        counting.Begin();
    }

    // Reads the disk, because writing root.json can fail after the file was replaced.
    private bool IsInstalled(RootOfTrust wanted) => RootFile.Find(state.Path)?.Tag.AsSpan().SequenceEqual(wanted.Described?.Tag) ?? wanted.Described is null;

    private async Task RecordFailureAsync(string change)
    {
        if (running.Cluster is { } cluster)
        {
            await cluster.Module.Audit.RecordFailureAsync(AuditOperation.ChangeSetting, change);
        }
    }
}
