namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>DIR/hsms, which has a state directory for each HSM, and for each draft of one. The HSMs write the content themselves.</summary>
public sealed class HsmStateFolders(Layout layout)
{
    public IEnumerable<string> ListConfigured() => IfPresent.ListFolders(layout.Hsms).Where(folder => File.Exists(Path.Combine(folder, "hsm.json")));

    public string[] List() => Directory.GetDirectories(layout.Hsms);

    public bool Contains(HsmId hsm) => Directory.Exists(layout.Hsm(hsm));

    public void Delete(HsmId hsm)
    {
        Directory.Delete(layout.Hsm(hsm), recursive: true);
        DiskSync.Directory(layout.Hsms);
    }

    /// <summary>Creates a folder beside the HSM's final one, marks it as unfinished, and returns its path.</summary>
    public string CreateDraft(HsmId hsm)
    {
        var draft = $"{layout.Hsm(hsm)}.{ResourceName.Generate()}";
        Directory.CreateDirectory(draft, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(DraftMarkerIn(draft), "");
        return draft;
    }

    /// <summary>Moves a draft to its final place, and returns that path. Call <see cref="PrepareStart"/> next.</summary>
    public string PlaceDraft(string draft, HsmId hsm)
    {
        Directory.Move(draft, layout.Hsm(hsm));
        return layout.Hsm(hsm);
    }

    /// <summary>Makes <see cref="PlaceDraft"/> durable, and creates the cluster's folder for the HSM's store.</summary>
    public void PrepareStart(HsmId hsm, ClusterId cluster)
    {
        DiskSync.DirectoryOf(layout.Hsm(hsm));
        Directory.CreateDirectory(layout.Cluster(cluster), PrivateFile.OwnerOnlyDirectory);
    }

    public static void MarkFinished(string folder) => File.Delete(DraftMarkerIn(folder));

    /// <summary>Whether a folder is an unfinished HSM's: it has the mark, or the name hsm-ID.RANDOM.</summary>
    public static bool IsDraft(string folder)
    {
        var nameParts = Path.GetFileName(folder).Split('.');
        return File.Exists(DraftMarkerIn(folder))
            || (nameParts.Length == 2 && ResourceName.IsValid(nameParts[0], "hsm-") && ResourceName.IsValid(nameParts[1], kind: ""));
    }

    public static void DeleteDraft(string folder) => Directory.Delete(folder, recursive: true);

    private static string DraftMarkerIn(string folder) => Path.Combine(folder, "unfinished");

    public static void Mark(string folder, UnfinishedCommand command) => PrivateFile.Write(CommandMarkerIn(folder, command), "");

    public bool IsMarked(HsmId hsm, UnfinishedCommand command) => File.Exists(CommandMarkerIn(layout.Hsm(hsm), command));

    public DateTimeOffset MarkedAt(HsmId hsm, UnfinishedCommand command) => File.GetLastWriteTimeUtc(CommandMarkerIn(layout.Hsm(hsm), command));

    /// <summary>Records durably that the command has finished, so that its next run is not mistaken for a retry.</summary>
    public void Unmark(HsmId hsm, UnfinishedCommand command) => IfPresent.DeleteFileDurably(CommandMarkerIn(layout.Hsm(hsm), command));

    private static string CommandMarkerIn(string folder, UnfinishedCommand command) =>
        Path.Combine(folder, command == UnfinishedCommand.ClusterCreate ? "creating-cluster" : "joining-cluster");

    /// <summary>Deletes what an interrupted creation has left. Call this only for an HSM that strongroom.json does not list.</summary>
    public void DeleteUnfinished(HsmId hsm) => IfPresent.DeleteFolder(layout.Hsm(hsm));

    /// <summary>Returns the certificate of the audit log's key in PEM. Returns null if the HSM has none yet.</summary>
    internal string? ReadAuditCertificate(HsmId hsm) => IfPresent.ReadText(Path.Combine(layout.Hsm(hsm), "audit", "hsm.crt"));
}
