using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Copies a backup and its root key into DIR if the service's sandbox hides them from the HSM.</summary>
internal sealed class ReadableCopies(DownloadFolder folder, RestoreOptions options)
{
    // A downloaded backup is already in the folder, and RepositoryRestore deletes it later.
    private bool IsDownloaded => options.Source is not null;

    /// <returns>The path and the options to give to the HSM.</returns>
    public (string Backup, RestoreOptions Options) CopyIfUnreadable(string backup, Func<string, bool> canRead)
    {
        var readable = backup;
        if (!IsDownloaded && !canRead(backup))
        {
            folder.Create();
            readable = folder.CopyBackup(backup);
        }

        var keyCopy = folder.CopyHiddenRootKey(options.RootKey, canRead);
        return (readable, keyCopy is null ? options : options with { RootKey = keyCopy });
    }

    public void Delete()
    {
        if (IsDownloaded)
        {
            folder.ShredRootKey();
            return;
        }

        folder.DeleteDownloads();
    }
}
