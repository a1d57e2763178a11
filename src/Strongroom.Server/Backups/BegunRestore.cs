using Strongroom.ControlPlane.Deployment;

namespace Strongroom.Server.Backups;

/// <summary>Records the options with which <c>strongroom restore</c> has created a cluster's HSM, so that other commands can name the next step.</summary>
internal sealed class BegunRestore(Layout layout, string cluster)
{
    private readonly string _file = Path.Combine(layout.Clusters, cluster, "restore-options");

    /// <summary>The options without --dir. Null if the cluster does not come from this command.</summary>
    public string[]? Options => File.Exists(_file) ? File.ReadAllText(_file).Split('\0') : null;

    public void Record(string[] options) => PrivateFile.Write(_file, string.Join('\0', options));
}
