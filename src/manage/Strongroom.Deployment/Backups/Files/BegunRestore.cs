namespace Strongroom.Deployment.Backups.Files;

/// <summary>Records how <c>strongroom restore</c> has created a cluster's HSM. So commands can name the next step, and recognise a repeated run.</summary>
public sealed class BegunRestore(Layout layout, string cluster)
{
    private readonly string _options = Path.Combine(layout.Clusters, cluster, "restore-options");
    private readonly string _fingerprint = Path.Combine(layout.Clusters, cluster, "restore-fingerprint");

    /// <summary>The options without --dir. Null if the cluster does not come from this command.</summary>
    public string[]? Options => File.Exists(_options) ? File.ReadAllText(_options).Split('\0') : null;

    /// <summary>Whether this is the backup that was restored. Null if no restore is recorded.</summary>
    public bool? IsOf(string backup) => File.Exists(_fingerprint) ? File.ReadAllText(_fingerprint) == BackupFingerprint.Of(backup) : null;

    public void Record(string[] options) => PrivateFile.Write(_options, string.Join('\0', options));

    /// <summary>Call this just before the HSM reads the backup.</summary>
    public void RecordBackup(string backup) => PrivateFile.Write(_fingerprint, BackupFingerprint.Of(backup));

    /// <summary>Call this when admins have accepted the store. If it needs an acceptance again later, the cause is not this restore.</summary>
    public void End() => File.Delete(_fingerprint);
}
