namespace Strongroom.Kms;

/// <summary>Why a KMS server does not serve. The servers' reports contain these names, so they must not change.</summary>
public enum KmsObstacle
{
    /// <summary>It serves, or only the text of its status has the cause.</summary>
    Other,

    /// <summary>It waits for HSMs that have just started, or reads its records.</summary>
    Starting,

    /// <summary>Admins have withdrawn it, or have accepted a store from before its enrolment.</summary>
    NotEnrolled,

    /// <summary>The HSMs lack the metadata key of its records.</summary>
    KeyMissing,
}
