using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Setup.Development;

/// <summary>
/// Keeps the deployments of <c>strongroom dev</c> apart from all others. The mode is part of each cluster's id, to which its records, certificates
/// and backups are bound. So editing a file can't change the mode of a cluster.
/// </summary>
public static class DevelopmentMode
{
    public const string Warning = "DEVELOPMENT MODE: every unknown access key is the admin. Use it only for tests.";

    public static bool IsOn(Layout layout) =>
        DeploymentFile.Read(layout).Clusters is [var first, ..] ? IsDevelopmentCluster(first.Cluster) : DevelopmentRecord.Exists(layout);

    public static bool IsDevelopmentCluster(string cluster) => DevelopmentCluster.HasId(cluster);

    public static string NewClusterId(Layout layout) =>
        IsOn(layout) ? (DevelopmentCluster.Prefix + ResourceName.Generate())[..DevelopmentCluster.IdLength] : ClusterId.New().Value;

    /// <summary>Throws in development mode, so that no command can make such a deployment look secure.</summary>
    public static void RequireOff(Layout layout)
    {
        if (IsOn(layout))
        {
            throw new RefusalException(
                $"{layout.Root} is in development mode, and can't become another kind of deployment.",
                $"Choose another --dir. To start this one, run: {OwnCommand.Program} dev --dir {ShellWord.Quote(layout.Root)}"
            );
        }
    }

    /// <summary>Keeps a backup or a new HSM from moving a cluster between the modes.</summary>
    public static void RequireSameMode(Layout layout, string cluster)
    {
        if (IsOn(layout) != IsDevelopmentCluster(cluster))
        {
            throw new RefusalException(
                IsDevelopmentCluster(cluster)
                    ? $"{cluster} was made in development mode, so {layout.Root} can't have it. Create a new cluster."
                    : $"{layout.Root} is in development mode, so it takes only clusters that its own CloudHSM API has created. Choose another --dir."
            );
        }
    }
}
