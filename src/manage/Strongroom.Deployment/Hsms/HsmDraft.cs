using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Deployment.Hsms;

/// <summary>
/// The state directory of an HSM that is being created. It is created next to its final place, and moved there when it is complete. A command that was killed
/// may have left a process that still writes, but this process writes only to the temporary folder. A mark in the folder shows that no cluster uses the HSM
/// yet, so later commands may delete the folder.
/// </summary>
internal sealed class HsmDraft
{
    private readonly HsmStateFolders _folders;
    private readonly HsmId _hsm;

    /// <param name="layout">The deployment's paths. The caller must have the deployment's lock.</param>
    public HsmDraft(Layout layout, HsmId hsm)
    {
        DeleteAbandoned(layout);
        _folders = new(layout);
        _hsm = hsm;
        Path = _folders.CreateDraft(hsm);
    }

    /// <summary>The current path of the folder. The HSM's program creates the HSM here.</summary>
    public string Path { get; private set; }

    public void MoveIntoPlace(ClusterId cluster)
    {
        Path = _folders.PlaceDraft(Path, _hsm);
        _folders.PrepareStart(_hsm, cluster);
    }

    /// <summary>Protects the folder from the clean-up of drafts. Call it once strongroom.json lists the HSM.</summary>
    public void Finish() => HsmStateFolders.MarkFinished(Path);

    /// <summary>Deletes the folder. If a process still writes files there, the next draft deletes them.</summary>
    public void Delete()
    {
        try
        {
            RootsOfTrust.ReleaseTpm(Path);
            HsmStateFolders.DeleteDraft(Path);
        }
        catch (IOException)
        {
            // Don't hide the caller's error, which says why the HSM was not created.
        }
    }

    /// <summary>Deletes the drafts of killed commands. Drafts in strongroom.json are finished instead.</summary>
    public static void DeleteAbandoned(Layout layout)
    {
        var listedFolders = DeploymentFile.Read(layout).Hsms.Select(hsm => layout.Hsm(hsm.Id)).ToHashSet();
        foreach (var folder in new HsmStateFolders(layout).List())
        {
            if (listedFolders.Contains(folder))
            {
                HsmStateFolders.MarkFinished(folder);
            }
            else if (HsmStateFolders.IsDraft(folder))
            {
                RootsOfTrust.ReleaseTpm(folder);
                HsmStateFolders.DeleteDraft(folder);
            }
        }
    }
}
