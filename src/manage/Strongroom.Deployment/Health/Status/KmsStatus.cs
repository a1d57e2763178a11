using Strongroom.Kms;

namespace Strongroom.Deployment.Health.Status;

/// <summary>The state of the KMS at one moment.</summary>
/// <param name="Cluster">The cluster that makes and uses its keys.</param>
/// <param name="Text">How many keys it has, or why it does not serve.</param>
public sealed record KmsStatus(string Cluster, bool IsServing, string Text)
{
    /// <inheritdoc cref="Processes.ChildReport.Code"/>
    internal string? Code { get; init; }

    /// <summary>The name under which it is enrolled.</summary>
    internal string? Server { get; init; }

    /// <summary>The code for <see cref="Text"/>, if it does not serve.</summary>
    internal KmsObstacle Obstacle { get; init; }
}
