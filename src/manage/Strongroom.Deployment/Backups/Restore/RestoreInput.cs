using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>The operator's input for <see cref="ClusterRestore"/>.</summary>
/// <param name="Path">The absolute path of <paramref name="Backup"/>.</param>
public sealed record RestoreInput(string Path, BackupFile Backup, NewHsm Hsm, RestoreOptions Options)
{
    /// <summary>The passphrase of the identity CAs. The restore clears it.</summary>
    public byte[] RootsPassphrase { get; init; } = [];

    public string[] OptionsToContinue { get; init; } = [];

    /// <summary>Asks whether to continue with other identity CAs than the backup's.</summary>
    public Func<bool> ConfirmOtherCas { get; init; } = () => true;

    /// <summary>Called only if there is something to accept, or a lost KMS server to withdraw.</summary>
    public Func<WireAdminWord[]> AskAdmins { get; init; } = () => [];

    /// <inheritdoc cref="StoreAcceptance.WaivesFipsProvider"/>
    public bool WaivesFipsProvider { get; init; }

    /// <summary>Gets each part that could not be restored, before the admins are asked.</summary>
    public Action<RefusalException> ShowMissing { get; init; } = _ => { };
}
