namespace Strongroom.Deployment.Backups.Contents;

/// <summary>The choices for a manual backup. Without a file and a region, the backup stays in DIR/backups.</summary>
public sealed record BackupOptions
{
    /// <summary>The absolute path of a new file, and how to copy a first path to a second one with the caller's permissions.</summary>
    public (string Path, Func<string, string, CancellationToken, Task> Copy)? File { get; init; }

    public string? Region { get; init; }

    public bool WithoutKms { get; init; }
}
