namespace Strongroom.Deployment;

/// <summary>
/// An operation failed for a reason that people can correct. The message says the cause. The next step depends on the client, for example a command to type or
/// an error code of an API. The client chooses it by <see cref="Problem"/>.
/// </summary>
public sealed class DeploymentException(string message, Problem problem = Problem.Other, string subject = "", Exception? inner = null)
    : Exception(message, inner)
{
    public Problem Problem { get; } = problem;

    /// <summary>The subject of the problem, as described for the values of <see cref="Deployment.Problem"/>. Otherwise empty.</summary>
    public string Subject { get; } = subject;
}
