namespace Strongroom.Deployment.Machines;

/// <summary>How far a machine has come with joining or leaving.</summary>
public enum MachineStage
{
    Member,

    /// <summary>Admins have approved it, but its HSM is not admitted yet. Its member of etcd does not vote. Only one machine at a time has this stage.</summary>
    Joining,

    /// <summary>Nobody trusts it any more. The record stays until the keys that it knew are replaced.</summary>
    Leaving,
}
