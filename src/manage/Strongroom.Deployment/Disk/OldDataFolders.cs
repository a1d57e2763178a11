using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Deployment.Disk;

/// <summary>The folders with records that a repair or a restore has replaced. They may have the only copy of a key, so only a person deletes them.</summary>
internal static class OldDataFolders
{
    public const string EtcdPrefix = "old-data-";
    public const string KmsPrefix = "before-restore-";

    public static IEnumerable<string> List(Layout layout)
    {
        var ofEtcd = DeploymentFile.Read(layout).Clusters.SelectMany(cluster => List(new MemberFiles(layout, cluster.Id).Folder, EtcdPrefix));
        return List(layout.Root, KmsPrefix).Concat(ofEtcd).Order(StringComparer.Ordinal);
    }

    private static string[] List(string folder, string prefix) => Directory.Exists(folder) ? Directory.GetDirectories(folder, $"{prefix}*") : [];
}
