using Strongroom.Files;

namespace Strongroom.Kms.HsmCalls;

/// <summary>
/// Asks the HSMs whether this server is still enrolled: before every change, and once a second. The HSMs can't enforce this themselves,
/// because the KMS writes its records and uses custom key stores without them.
/// </summary>
/// <param name="isShared">Whether other servers read this server's records.</param>
internal sealed class Enrolment(KeyFleet fleet, bool isShared)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // How long a server with its own records waits for the HSMs.
    private static readonly TimeSpan MaxWaitAlone = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _withdrawn = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the HSMs have said that this server is not enrolled.</summary>
    public Task Withdrawn => _withdrawn.Task;

    /// <summary>Checks whether this server may change something now.</summary>
    /// <exception cref="AwsException">It was withdrawn, or it shares its records and no HSM answers.</exception>
    public async Task RequireAsync(CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(isShared ? Timeout.InfiniteTimeSpan : MaxWaitAlone);
        try
        {
            await CheckWithHsmsAsync(deadline.Token);
        }
        catch (Exception unanswered) when (!isShared && !cancel.IsCancellationRequested && unanswered is (AwsException or OperationCanceledException))
        {
            // No HSM has answered. A server with its own records continues, so that keys can still be disabled.
        }

        if (Withdrawn.IsCompleted)
        {
            throw KmsErrors.Unavailable(KmsServer.NotEnrolled);
        }
    }

    /// <summary>Repeats the check until stopped. If no HSM answers, the next round asks again.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(Interval, TimeProvider.System, CheckWithHsmsAsync, failed => failed is AwsException, _ => { }, stop);

    private async Task CheckWithHsmsAsync(CancellationToken cancel)
    {
        if (!Withdrawn.IsCompleted && !await fleet.IsEnrolledAsync(cancel))
        {
            _withdrawn.TrySetResult();
        }
    }
}
