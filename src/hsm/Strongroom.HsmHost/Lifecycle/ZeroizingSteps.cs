using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.Hsm.Sessions;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Destroys the HSM's root key in an emergency.</summary>
internal sealed class ZeroizingSteps(StateDirectory state, RunningHsm running, StepRunner steps, TimeProvider clock, ILogger logger)
{
    /// <summary>If no other process destroys the files, this one must wait for a slow disk. Otherwise the root key could survive.</summary>
    public static readonly TimeSpan SlowDiskTimeLimit = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan ShortTimeLimit = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _zeroized = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>True from the beginning of a zeroization. The process must not end before <see cref="Zeroized"/> completes.</summary>
    public bool IsZeroizing
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Completes when this process has zeroized the HSM. The process must then end at once, because its memory contains keys.</summary>
    public Task Zeroized => _zeroized.Task;

    /// <summary>Stops serving and destroys the root key. This is not a step, because it must not wait for a backup or for the store.</summary>
    /// <param name="hsm">The id of this HSM, to confirm it.</param>
    /// <param name="reason">Completes the sentence "This HSM was zeroized".</param>
    public async Task ZeroizeAsync(string hsm, string reason)
    {
        if (hsm != state.Hsm.Hsm)
        {
            throw new NotNowException($"this is {state.Hsm.Hsm}, not {hsm}; nothing was zeroized");
        }

        // The command `strongroom-hsm zeroize` destroys the files too, so this process can remove its keys from memory without waiting for the disk.
        _ = await DestroyAsync(reason, ShortTimeLimit);
    }

    /// <summary>Leaves the cluster and destroys this HSM's keys at an admin's request.</summary>
    /// <remarks>This runs as a step. Otherwise a concurrent removal could make HSMs rely on this one again.</remarks>
    public async Task<Outcome<ZeroizeAsAdminReply>> ZeroizeAsAdminAsync(CallingInstance admin, Mandate mandate, CancellationToken cancel)
    {
        try
        {
            return await steps.RunAsync(DecideAndZeroizeAsync, cancel);
        }
        catch (NotNowException)
        {
            return new Cause(Rv.FunctionFailed, "this HSM has failed, or can't use its store or its audit log. Run strongroom status on its machine");
        }

        async Task<Outcome<ZeroizeAsAdminReply>> DecideAndZeroizeAsync()
        {
            var (identity, cluster) = running.RequireServing();
            var leaving = await new Leaving(state.Hsm.Hsm, identity, cluster.Identity, cluster.Module).BeginAsync(cancel);
            var decision = await cluster.Module.Zeroization.ConfirmAsync(admin, mandate, leaving);
            return decision.IsOk ? new ZeroizeAsAdminReply(await DestroyAsync("by an admin", SlowDiskTimeLimit)) : decision.Cause;
        }
    }

    /// <summary>Stops serving and destroys the keys. Returns whether everything was destroyed in time.</summary>
    public async Task<bool> DestroyAsync(string reason, TimeSpan timeLimit)
    {
        IsZeroizing = true;
        var destruction = Task.Run(() => Zeroization.Run(state.Path, reason, clock.GetUtcNow()));
        _ = running.Service?.StopListeningAsync(extraTime: timeLimit);
        steps.TryFail($"this HSM was zeroized {reason}");
        Log.Zeroized(logger, reason);

        // Keys stay in memory during these waits, so the audit event gets only a short time after the files.
        // The next start completes an unfinished destruction, and reports any failure.
        var eventText = $"{state.Hsm.Hsm} zeroized {reason}";
        var logging = Task.Run(() => running.RecordAsync(AuditOperation.EraseHsm, eventText));
        var destroyedAndLogged = Task.WhenAll(destruction, logging);
        await WaitAtMostAsync(destruction, timeLimit - ShortTimeLimit);
        await WaitAtMostAsync(destroyedAndLogged, ShortTimeLimit);
        _zeroized.TrySetResult();
        return destruction.IsCompletedSuccessfully && await destruction is null; // A text would describe a failure.
    }

    private async Task WaitAtMostAsync(Task task, TimeSpan limit) => await task.WaitAsync(limit, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void RefuseIfZeroized()
    {
        if (Zeroization.HasBegun(state.Path))
        {
            var trouble = Zeroization.Run(state.Path, reason: "", clock.GetUtcNow()); // Completes an interrupted run.
            throw new StateException(Zeroization.Describe(state.Path) + (trouble is null ? "" : $". Also, {trouble}"));
        }
    }
}
