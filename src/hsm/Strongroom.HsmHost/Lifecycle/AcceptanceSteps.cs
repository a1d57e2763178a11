using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Lets admins accept a store that is not what this HSM remembers.</summary>
internal sealed class AcceptanceSteps(StateDirectory state, RunningHsm running, SlowedGuesses guesses, StepRunner steps, TimeProvider clock, ILogger logger)
{
    /// <summary>
    /// Accepts a store that is older than the anchor, and begins a new epoch. This needs as many admins as the quorum requires. If admins
    /// have already accepted the store on another HSM, this HSM uses their decision.
    /// </summary>
    /// <returns>A refusal if a name, a password or a second factor is wrong.</returns>
    public Task<Outcome<AcceptStoreReply>> AcceptStoreAsync(
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel,
        bool waivesFipsProvider = false
    ) =>
        steps.RunAsync<Outcome<AcceptStoreReply>>(
            async () =>
            {
                _ = running.RequireUnsealed();
                var unaccepted = running.Unaccepted ?? throw new NotNowException("there is nothing to accept: the store matches what this HSM remembers");
                if (unaccepted.IsOfBackup)
                {
                    state.ReadInheritedSettings();
                }

                var wasAcceptedElsewhere = await running.OpenIfAcceptedAsync(running.Root!, cancel);
                if (!wasAcceptedElsewhere && await TryAcceptAsync(unaccepted, waivesFipsProvider, running.Root!, credentials, cancel) is { } wrongAdmin)
                {
                    await AuditAndDelayGuessAsync(cancel);
                    return wrongAdmin;
                }

                var position = running.Cluster?.Module.Position
                    ?? throw new NotNowException($"the store changed while it was being accepted: {running.WaitsFor.Text}");
                return new AcceptStoreReply(unaccepted.Head.Epoch, unaccepted.Head.Sequence, position.Epoch);
            },
            cancel
        );

    /// <summary>Skips the epochs up to <paramref name="last"/> when admins accept a restored backup.</summary>
    /// <remarks>Later backups then count as newer than those that the restore has abandoned.</remarks>
    public Task SkipEpochsAsync(ulong last, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                if (last > StoreAcceptance.MaxSkippedEpoch)
                {
                    throw new NotNowException($"epoch {last} is above {StoreAcceptance.MaxSkippedEpoch}");
                }

                if (running.Unaccepted is { IsOfBackup: true })
                {
                    new StoreAcceptance(state, running.Root!).SkipEpochs(last);
                }
            },
            cancel
        );

    /// <summary>Checks passwords before a procedure changes anything. See CheckAdmins in docs/reference/protocol.md.</summary>
    /// <param name="storeCopyPath">The path of a copy of the store. Empty: this HSM's own store.</param>
    public async Task<Outcome> CheckAdminsAsync(IReadOnlyList<AdminCredential> credentials, string storeCopyPath, CancellationToken cancel)
    {
        // A serving HSM checks its own store. Otherwise a caller could bypass the lockout with a copy of the store.
        if (running is { State: HsmState.Active, Cluster: { } cluster } && await cluster.Module.FindStoreTroubleAsync(cancel) is null)
        {
            return await cluster.Module.AdminPasswords.CheckAsync(credentials, cancel);
        }

        // Check this before the step, which would block while the HSM's start waits for its store.
        if (running.State == HsmState.Sealed)
        {
            throw new NotNowException("this HSM is sealed, or waits for its store");
        }

        if (storeCopyPath is "" && running.Unaccepted is null)
        {
            throw new NotNowException("this HSM does not serve");
        }

        return await steps.RunAsync(() => CheckStoredAdminsAsync(credentials, storeCopyPath, cancel), cancel);
    }

    // Checks admins' passwords against a store that is not open, or against a copy. A right password does not reset the
    // delay after wrong guesses. Otherwise one admin could guess the others' passwords quickly.
    private async Task<Outcome> CheckStoredAdminsAsync(IReadOnlyList<AdminCredential> credentials, string copyPath, CancellationToken cancel)
    {
        Outcome result;
        try
        {
            var location = copyPath is "" ? new StoreLocation(state) : new StoreLocation(Path.GetFullPath(copyPath));
            using var identity = ClusterIdentity.Open(state, running.Root!);
            await using var store = await location.OpenAsync(cancel);
            result = await StoredAdmins.CheckAsync(store, identity.Keys, credentials, cancel);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException or StateException or StoreException)
        {
            // A fault of the caller's file must not stop the HSM.
            throw new NotNowException(failed.Message);
        }

        if (IsWrongAdmin(result.Cause, credentials.Count))
        {
            await AuditAndDelayGuessAsync(cancel);
        }

        return result;
    }

    // Logs a wrong password before it delays the answer, because the caller can cancel the delay.
    // The event omits the user name, in case somebody has typed a password there.
    private async Task AuditAndDelayGuessAsync(CancellationToken cancel)
    {
        try
        {
            await running.RecordWhenOpenAsync(AuditOperation.Login, $"password check of an admin at {clock.GetUtcNow():u}, while the HSM did not serve");
        }
        finally
        {
            await guesses.DelayWrongGuessAsync(cancel);
            Log.WrongAdmin(logger, guesses.WrongGuesses);
        }
    }

    private static bool IsWrongAdmin(Cause? cause, int adminCount) => Enumerable.Range(0, adminCount).Any(index => cause == AdminRefusals.WrongAdmin(index));

    // Checks the admins, records their acceptance, and opens the cluster. Returns a refusal only for wrong credentials.
    private async Task<Cause?> TryAcceptAsync(
        Acceptance unaccepted,
        bool waivesFipsProvider,
        RootKey root,
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel
    )
    {
        var acceptance = new StoreAcceptance(state, root);
        try
        {
            var proven = await acceptance.ProveAdminsAsync(unaccepted, waivesFipsProvider, credentials, clock, cancel);
            if (!proven.IsOk)
            {
                return IsWrongAdmin(proven.Cause, credentials.Count)
                    ? proven.Cause
                    : throw new NotNowException(proven.Cause.ToString()) { Code = proven.Cause.Code };
            }
        }
        catch (DamagedRecordsException damage) when (damage.Acceptable!.Damaged != unaccepted.Damaged)
        {
            // The admins knew that the store is older, but not yet that some of its records are damaged.
            running.WaitForAcceptance(damage.Acceptable!, damage.Message, root);
            throw new NotNowException($"nothing was accepted yet: {damage.Message.TrimEnd('.')}. Accept that, too");
        }
        catch (StoreException old) when (old.GetBaseException() is UnknownEpochException { IsDestroyed: true } destroyed)
        {
            throw new NotNowException($"nothing was accepted: {destroyed.Message.TrimEnd('.')}");
        }
        catch (StoreException changed) when (changed.Fatal)
        {
            // Admins have already accepted the store on another HSM, or somebody has replaced the store since this HSM read it.
            await running.OpenClusterAsync(root, cancel);
            return null;
        }

        var admins = string.Join(", ", credentials.Select(credential => credential.Name).Distinct());
        guesses.ResetDelay();
        acceptance.Save(new(unaccepted, admins, waivesFipsProvider));
        await running.RetryUntilPossibleAsync(() => running.OpenClusterAsync(root, cancel), cancel);
        Log.Accepted(logger, admins, unaccepted.Head.Epoch, unaccepted.Head.Sequence, running.Cluster?.Module.Position.Epoch ?? 0);
        return null;
    }
}
