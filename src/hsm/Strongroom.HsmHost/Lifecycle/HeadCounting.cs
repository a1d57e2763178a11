using Microsoft.Extensions.Logging;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Advances the TPM's counter when the store has a new head, so that the next start notices a rollback of the disk.</summary>
internal sealed class HeadCounting(RunningHsm running, TrustInUse trust, StepRunner steps, ILogger logger)
{
    // A TPM's flash memory lasts for about 500,000 writes. At this rate, that is more than nine years if only one HSM uses the TPM.
    private static readonly TimeSpan CountAtMostEvery = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan HeadCheckInterval = TimeSpan.FromSeconds(1);

    // Only life cycle steps (StepRunner) use these fields.
    private HeadPosition? _countedPosition;
    private bool _isCounting;

    public void StartCounting()
    {
        _countedPosition = trust.Current.FindCounter(running.Root!)?.ReadHead()?.Position;
        if (trust.Current.Kind.HasTpm() && !_isCounting)
        {
            _isCounting = true;
            ScheduleNextCount(HeadCheckInterval);
        }
    }

    /// <summary>Advances the TPM's rollback counter after a new commit. Returns whether the TPM was used.</summary>
    /// <remarks>A failing TPM does not stop the HSM, but the next start will need recovery shares.</remarks>
    public bool AdvanceTpmCounter()
    {
        if (trust.IsRecovered || running.Cluster?.Module.Newest is not { } head || head.Position == _countedPosition)
        {
            return false;
        }

        if (trust.Current.FindCounter(running.Root!) is not { } counter)
        {
            return false;
        }

        try
        {
            counter.Advance(head);
            _countedPosition = head.Position;
            trust.Trouble = null;
        }
        catch (Exception failed) when (failed is TpmException or StateException)
        {
            trust.Trouble = failed.Message;
            Log.NotCounted(logger, failed.Message);
        }

        return true;
    }

    private void ScheduleNextCount(TimeSpan delay) => _ = steps.RunLaterAsync(delay, CountAndRepeatAsync, CancellationToken.None);

    // Pauses longer after a use of the TPM, to spare its flash memory.
    private async Task CountAndRepeatAsync()
    {
        var hasUsedTpm = AdvanceTpmCounter();
        ScheduleNextCount(hasUsedTpm ? CountAtMostEvery : HeadCheckInterval);
    }
}
