using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>The machine of a KMS server.</summary>
public interface IMachine
{
    /// <summary>The name by which the cluster's admins know this server.</summary>
    string Server { get; }

    /// <summary>Whether the cluster has an HSM on another machine. A KMS server can join there at any time.</summary>
    bool HasOtherMachines { get; }

    /// <summary>Returns the names of all enrolled KMS servers. Returns null if no HSM of this machine serves.</summary>
    Task<string[]?> ListServersAsync(CancellationToken cancel);

    /// <summary>Makes a backup that release 0.1 can restore, unless this machine never ran that release or has such a backup.</summary>
    /// <returns>Null if the import can begin; otherwise why there is no backup.</returns>
    Task<string?> BackUpAsync(CancellationToken cancel);

    /// <summary>Whether the records have only the account that a new endpoint gets, and that account owns nothing. A joining server then drops it.</summary>
    bool IsUnused(RecordSet own);
}
