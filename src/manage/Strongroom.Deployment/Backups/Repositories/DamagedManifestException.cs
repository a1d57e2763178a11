namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>The repository has returned a manifest that is not valid. After any other <see cref="IOException"/>, the manifest may be whole.</summary>
internal sealed class DamagedManifestException(string message, Exception? inner = null) : IOException(message, inner);
