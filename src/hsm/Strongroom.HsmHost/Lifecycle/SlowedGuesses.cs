namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Delays the answers to consecutive wrong guesses by 1, 2, 4 … 30 seconds, one guess at a time.</summary>
internal sealed class SlowedGuesses(TimeProvider clock)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    /// <summary>The number of wrong guesses since the last correct one.</summary>
    public int Wrong { get; private set; }

    /// <summary>Waits after a wrong guess. Await this before answering.</summary>
    public Task PunishAsync(CancellationToken cancel)
    {
        Wrong++;
        var wait = TimeSpan.FromSeconds(Math.Pow(2, Math.Min(Wrong - 1, 10)));
        return Task.Delay(wait < MaxDelay ? wait : MaxDelay, clock, cancel);
    }

    public void Forgive() => Wrong = 0;
}
