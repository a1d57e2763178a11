namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>The store works, but keeps a file: the credentials can't delete, or an object lock protects it.</summary>
internal sealed class DeletionRefusedException(string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>Whether the server has named an object lock. It has no error code for that: Amazon writes "object lock", and MinIO "WORM".</summary>
    public bool IsLocked =>
        InnerException?.Message is { } text
        && (text.Contains("object lock", StringComparison.OrdinalIgnoreCase) || text.Contains("WORM", StringComparison.Ordinal));
}
