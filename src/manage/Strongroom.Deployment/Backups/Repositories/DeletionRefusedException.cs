namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>The repository works, but keeps a file: the credentials can't delete, or a lock protects it.</summary>
internal sealed class DeletionRefusedException(string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>Whether the server has named a lock.</summary>
    public bool IsLocked { get; init; }
}
