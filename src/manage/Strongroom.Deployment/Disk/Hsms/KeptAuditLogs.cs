namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>The audit logs of HSMs that have left their cluster. They are part of the cluster's history, so only a person deletes them.</summary>
internal static class KeptAuditLogs
{
    /// <summary>Moves the log out of an HSM's folder before that is deleted. The HSM's process must have ended.</summary>
    public static void Keep(Layout layout, HsmId hsm)
    {
        var (log, kept) = (Path.Combine(layout.Hsm(hsm), "audit"), layout.LostAudit(hsm));
        if (!Directory.Exists(log))
        {
            return;
        }

        // A new HSM can be given the id of a removed one.
        for (var number = 2; Directory.Exists(kept); number++)
        {
            kept = $"{layout.LostAudit(hsm)}.{number}";
        }

        var folder = Directory.CreateDirectory(Path.GetDirectoryName(kept)!, PrivateFile.OwnerOnlyDirectory);
        DiskSync.DirectoryOf(folder.FullName);
        Directory.Move(log, kept);
        DiskSync.DirectoryOf(kept);
    }
}
