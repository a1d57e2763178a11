using Strongroom.Files;

namespace Strongroom.Kms.Machines;

/// <summary>Notices when another server or a backup has a commit that the records of a serving KMS lack, or when a fork stops this machine's HSM.</summary>
/// <param name="wasForked">Whether the HSM was already stopped when the KMS opened its records, with the help of another HSM.</param>
internal sealed class ForkWatch(RecordStore records, IMachine? machine, bool wasForked)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _found = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _wasForked = wasForked;

    /// <summary>Completes when the KMS must open its records again. The opening then refuses them.</summary>
    public Task Found => _found.Task;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(Interval, TimeProvider.System, CheckAsync, stop);

    private async Task CheckAsync(CancellationToken cancel)
    {
        // A running KMS would still accept access keys after a fork has stopped the HSM.
        // So _found restarts the KMS, which can't start without an HSM.
        var isForked = machine is not null && await machine.HasForkedHsmAsync(cancel);
        if (isForked && !_wasForked)
        {
            _found.TrySetResult();
        }

        _wasForked = isForked;
        var heads = machine is null ? [] : await machine.ListHeadsAsync(cancel);
        if (!heads.Any(records.Lacks))
        {
            return;
        }

        try
        {
            await records.ReadNewestAsync(); // The missing commits may only be unread.
        }
        catch (AwsException)
        {
            return; // The records may only lag behind, so this proves no fork.
        }

        if (heads.Any(records.Lacks))
        {
            _found.TrySetResult();
        }
    }
}
