namespace Strongroom.Deployment.Hsms;

/// <summary>
/// The state directory of an HSM that is being created. It is created next to its final place, and moved there when it is complete. A command that was killed
/// may have left a process that still writes, but this process writes only to the temporary folder. A mark in the folder shows that no cluster uses the HSM
/// yet, so later commands may delete the folder.
/// </summary>
internal sealed class HsmDraft
{
    private const string Mark = "unfinished";
    private readonly string _place;

    /// <param name="layout">The deployment's paths. The caller must have the deployment's turn.</param>
    /// <param name="hsm">The HSM's id.</param>
    public HsmDraft(Layout layout, HsmId hsm)
    {
        DeleteLeft(layout);
        (_place, Path) = (layout.Hsm(hsm), $"{layout.Hsm(hsm)}.{ResourceName.Draw()}");
        Directory.CreateDirectory(Path, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(MarkIn(Path), "");
    }

    /// <summary>The current path of the folder. The HSM's program creates the HSM here.</summary>
    public string Path { get; private set; }

    /// <summary>Moves the folder to its final place.</summary>
    public void Place()
    {
        Directory.Move(Path, _place);
        Path = _place;
        DiskSync.DirectoryOf(_place);
    }

    /// <summary>Removes the mark. Call this when strongroom.json lists the HSM.</summary>
    public void Finish() => File.Delete(MarkIn(Path));

    /// <summary>Deletes the folder. If a process still runs and writes files there meanwhile, the next draft deletes them.</summary>
    public void Delete()
    {
        try
        {
            RootsOfTrust.ReleaseTpm(Path);
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException)
        {
            // This error is ignored, because the reason why no HSM was created is more important.
        }
    }

    /// <summary>Deletes what killed commands have left.</summary>
    public static void DeleteLeft(Layout layout)
    {
        var named = DeploymentFile.Read(layout).Hsms.Select(hsm => layout.Hsm(hsm.Id)).ToHashSet();
        foreach (var folder in Directory.GetDirectories(layout.Hsms))
        {
            if (named.Contains(folder))
            {
                File.Delete(MarkIn(folder));
            }
            else if (File.Exists(MarkIn(folder)) || IsDraft(System.IO.Path.GetFileName(folder)))
            {
                RootsOfTrust.ReleaseTpm(folder);
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    // A draft without a mark is recognized by its name.
    private static bool IsDraft(string name) => name.Split('.') is [var hsm, var draw] && ResourceName.IsOf(hsm, "hsm-") && ResourceName.IsOf(draw, "");

    private static string MarkIn(string folder) => System.IO.Path.Combine(folder, Mark);
}
