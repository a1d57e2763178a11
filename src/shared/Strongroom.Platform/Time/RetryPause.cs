namespace Strongroom.Files;

/// <summary>The pause before the next attempt. It doubles after each failure, up to a limit.</summary>
/// <param name="Length">This pause.</param>
/// <param name="Longest">The limit.</param>
public readonly record struct RetryPause(TimeSpan Length, TimeSpan Longest)
{
    public bool IsLongest => Length == Longest;

    /// <summary>The pause after one more failure.</summary>
    public RetryPause Next => this with { Length = Length * 2 < Longest ? Length * 2 : Longest };
}
