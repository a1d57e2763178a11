namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Delays the answers to consecutive wrong guesses by 1, 2, 4 … 30 seconds, one guess at a time.</summary>
internal sealed class SlowedGuesses(TimeProvider clock)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    /// <summary>The number of wrong guesses since the last correct one.</summary>
    public int WrongGuesses { get; private set; }

    /// <summary>Waits after a wrong guess. Await this before answering.</summary>
    public Task DelayWrongGuessAsync(CancellationToken cancel)
    {
        WrongGuesses++;
        var doublings = Math.Min(WrongGuesses - 1, 10); // The limit prevents an overflow.
        var wait = TimeSpan.FromSeconds(Math.Pow(2, doublings));
        return Task.Delay(wait < MaxDelay ? wait : MaxDelay, clock, cancel);
    }

    public void ResetDelay() => WrongGuesses = 0;
}
