namespace Strongroom.Deployment.Disk.Backups;

/// <summary>The temporary folder of a backup test, and the lock that allows only one test at a time.</summary>
internal sealed class TrialHsmFolder(Layout layout)
{
    public string Root => layout.BackupTest.Root;

    public string StateFolder => Path.Combine(Root, "hsm");

    public bool Exists => Directory.Exists(Root);

    /// <summary>Returns null if a test is running.</summary>
    public IDisposable? TryLock() => ChangeLock.TryOpenExclusively(Root + ".lock");

    /// <summary>Whether the folder exists although no test runs.</summary>
    public bool IsLeftBehind()
    {
        using var heldLock = Exists ? TryLock() : null;
        return heldLock is not null && Exists; // Check again: a test may have ended and deleted the folder meanwhile.
    }

    public void Create() => Directory.CreateDirectory(Root, PrivateFile.OwnerOnlyDirectory);

    public string SaveTrustAnchor(string pem)
    {
        var file = Path.Combine(Root, "customerCA.crt");
        PrivateFile.Write(file, pem);
        return file;
    }

    public string KeepAuditLog(HsmId hsm)
    {
        var kept = Path.Combine(layout.TestedBackups, hsm.Value);
        Directory.Move(Path.Combine(StateFolder, "audit"), kept);
        DiskSync.DirectoryOf(kept);
        return kept;
    }

    public void Delete()
    {
        if (Exists)
        {
            PrivateFile.Shred(Path.Combine(Root, DownloadFolder.RootKeyName));
            Directory.Delete(Root, recursive: true);
        }
    }
}
