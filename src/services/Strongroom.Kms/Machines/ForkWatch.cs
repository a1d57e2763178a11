using Strongroom.Files;

namespace Strongroom.Kms.Machines;

/// <summary>Notices when another server or a backup has a commit that the records of a serving KMS lack.</summary>
internal sealed class ForkWatch(RecordStore records, IMachine? machine)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the KMS must open its records again. The opening then refuses them.</summary>
    public Task Found => _found.Task;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(Interval, TimeProvider.System, CheckAsync, stop);

    private async Task CheckAsync(CancellationToken cancel)
    {
        var heads = machine is null ? [] : await machine.ListHeadsAsync(cancel);
        if (!heads.Any(records.Lacks))
        {
            return;
        }

        try
        {
            await records.LookAsync();
        }
        catch (AwsException)
        {
            return; // This server may only lag.
        }

        if (heads.Any(records.Lacks))
        {
            _found.TrySetResult();
        }
    }
}
