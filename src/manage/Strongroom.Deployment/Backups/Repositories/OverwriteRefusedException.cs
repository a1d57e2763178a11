namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>
/// The repository has a file with this name, and a lock protects it. Only a bucket without versions refuses this, such
/// as R2 with a bucket lock.
/// </summary>
internal sealed class OverwriteRefusedException(string message, Exception? inner = null) : IOException(message, inner);
