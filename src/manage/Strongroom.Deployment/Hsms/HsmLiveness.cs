using Strongroom.Client;

namespace Strongroom.Deployment.Hsms;

/// <summary>
/// Decides whether an HSM that does not answer is dead or only busy. Changes skip their safeguards for a dead HSM, so one missed answer is not enough.
/// </summary>
internal sealed class HsmLiveness(TimeProvider time)
{
    // After this time, the HSM counts as dead. Otherwise nobody could restart or remove an HSM that hangs.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(60);

    /// <summary>Repeats a query as long as the HSM's process accepts it without answering.</summary>
    /// <exception cref="HsmUnreachableException">The HSM is dead: no process accepts the query, or the process stays silent.</exception>
    public async Task<T> AskAsync<T>(Func<CancellationToken, Task<T>> query, CancellationToken cancel)
    {
        var poll = new PollTimer(MaxSilence, time);
        while (true)
        {
            try
            {
                return await query(cancel);
            }
            catch (HsmUnreachableException silent) when (silent.MayHaveTakenEffect && !poll.IsOver)
            {
                await poll.PauseAsync(cancel);
            }
        }
    }
}
