namespace Strongroom.Deployment.Health.Status;

/// <summary>The state of another server for clients, besides the endpoint and the KMS, at one moment.</summary>
/// <param name="Text">Where it serves, or why it does not.</param>
public sealed record ServerStatus(string Name, bool IsServing, string Text)
{
    /// <inheritdoc cref="Processes.ChildReport.Code"/>
    internal string? Code { get; init; }
}
