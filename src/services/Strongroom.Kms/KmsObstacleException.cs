using Strongroom.Store;

namespace Strongroom.Kms;

/// <summary>The KMS can't open its records until admins act.</summary>
public sealed class KmsObstacleException(KmsObstacle obstacle, string message, Exception? inner = null) : StoreException(message, inner)
{
    public KmsObstacle Obstacle => obstacle;
}
