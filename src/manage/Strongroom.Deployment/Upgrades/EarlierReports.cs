using Strongroom.Kms;

namespace Strongroom.Deployment.Upgrades;

/// <summary>Finds the facts that the servers of releases up to 0.9.0 report only as texts. They run beside newer commands until their restart.</summary>
internal static class EarlierReports
{
    public static KmsObstacle ParseKmsObstacle(string cause)
    {
        if (cause.StartsWith("this KMS server was withdrawn, or is not enrolled", StringComparison.Ordinal))
        {
            return KmsObstacle.NotEnrolled;
        }

        return cause.StartsWith("its records are encrypted under a metadata key", StringComparison.Ordinal) ? KmsObstacle.KeyMissing : KmsObstacle.Other;
    }

    public static string ParseKmipAddress(string cause) => cause.Split(' ')[^1];
}
