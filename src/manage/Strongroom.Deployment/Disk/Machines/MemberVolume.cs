using Strongroom.Deployment.Machines.Etcd.Pods;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The data of etcd in one of the chart's pods. The configuration is stored inside it, so etcd can't restart under its old id if the data is deleted.</summary>
/// <param name="data">etcd's data directory.</param>
/// <param name="settings">The part of the configuration that is the same at every start, in YAML.</param>
public sealed class MemberVolume(string data, string settings)
{
    private string Folder => Path.Combine(data, "member");

    private string FounderFile => Path.Combine(Folder, "founder");

    internal MemberPodState ReadState()
    {
        // Directory.Exists is avoided, because it would make an unreadable volume look empty.
        try
        {
            if (Directory.GetFiles(Path.Combine(Folder, "wal"), "*.wal") is not [])
            {
                return MemberPodState.Started;
            }
        }
        catch (DirectoryNotFoundException)
        {
            // etcd creates its write-ahead log before it first votes, so this member has never voted.
        }

        return File.Exists(FounderFile) ? MemberPodState.Founder : MemberPodState.Empty;
    }

    internal void SetFounderMarker(bool isFounder)
    {
        if (isFounder)
        {
            Write(FounderFile, "");
        }
        else
        {
            IfPresent.DeleteFileDurably(FounderFile);
        }
    }

    internal void WriteConfiguration(string peers, bool isNew) =>
        Write(
            Path.Combine(Folder, "etcd.yaml"),
            $"{settings}\ndata-dir: {data}\ninitial-cluster: {peers}\ninitial-cluster-state: {(isNew ? "new" : "existing")}\n"
        );

    private void Write(string path, string text)
    {
        foreach (var folder in new[] { data, Folder })
        {
            Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);
            DiskSync.DirectoryOf(folder);
        }

        PrivateFile.Write(path, text);
    }
}
