using Strongroom.Aws.Records;
using Strongroom.Store.Anchors;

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

    /// <summary>Returns the heads that the records must contain: those of the newest backups, and those that other servers miss.</summary>
    Task<WitnessedHead[]> ListHeadsAsync(CancellationToken cancel);

    /// <summary>Whether a fork of the cluster's store has stopped an HSM of this machine.</summary>
    Task<bool> HasForkedHsmAsync(CancellationToken cancel);

    /// <summary>Describes the other machines that answer, and run a release before <see cref="ServerVersion.Oldest"/>.</summary>
    Task<string[]> ListOutdatedAsync(CancellationToken cancel);

    /// <summary>Returns the store's records together with the data keys that only the copy has. Nothing deletes a data key, so the store has lost these.</summary>
    RecordSet KeepSecrets(RecordSet stored, RecordSet copy);

    /// <summary>Whether the records have only the account that a new endpoint gets, and that account owns nothing. A joining server then drops it.</summary>
    bool IsUnused(RecordSet own);
}
