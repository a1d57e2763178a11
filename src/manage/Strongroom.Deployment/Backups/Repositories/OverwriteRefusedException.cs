namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>A lock protects the file with this name. Only a bucket without versions, such as R2, refuses so.</summary>
internal sealed class OverwriteRefusedException(string message, Exception? inner = null) : IOException(message, inner);
