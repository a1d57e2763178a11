namespace Strongroom.Deployment;

/// <summary>
/// The one exception of management: an operation has failed for a reason that people can correct. Its message is the cause. Commands print it without a stack
/// trace, and exit with 1. Code branches only on <see cref="Problem"/>, never on a text.
/// </summary>
public sealed class RefusalException(string message, string? remedy = null, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>For a problem whose next step depends on the client, such as a command to type or an error code of an API.</summary>
    public RefusalException(string message, Problem problem, string subject = "", Exception? inner = null)
        : this(message, remedy: null, inner)
    {
        Problem = problem;
        Subject = subject;
    }

    public Problem Problem { get; init; }

    /// <summary>The subject, if the <see cref="Deployment.Problem"/> has one. Otherwise empty.</summary>
    public string Subject { get; } = "";

    /// <summary>The next step. Null if the client chooses it, or if there is no advice.</summary>
    public string? Remedy { get; } = remedy;
}
