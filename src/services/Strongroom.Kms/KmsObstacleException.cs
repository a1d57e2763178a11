using Strongroom.Store;

namespace Strongroom.Kms;

/// <summary>The KMS can't open its records until admins act.</summary>
public sealed class KmsObstacleException : StoreException
{
    internal KmsObstacleException(KmsObstacle obstacle, string message)
        : base(message) => Obstacle = obstacle;

    internal KmsObstacleException(KmsObstacle obstacle, string message, Exception inner)
        : base(message, inner) => Obstacle = obstacle;

    public KmsObstacle Obstacle { get; }
}
