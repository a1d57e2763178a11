namespace Strongroom.Deployment;

/// <summary>
/// An error that the user can fix. It is shown without a stack trace, and the exit code is 1. The message explains the cause.
/// <paramref name="remedy"/> is the command or the step that helps.
/// </summary>
public sealed class RefusalException(string message, string? remedy = null, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>What the user can do about the error. Null if there is no advice.</summary>
    public string? Remedy { get; } = remedy;

    /// <summary>The cause, for callers that can take the next step themselves.</summary>
    public Problem Problem { get; init; }
}
