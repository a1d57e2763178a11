namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>The store has returned a card that is not valid. After any other <see cref="IOException"/>, the card may be whole.</summary>
internal sealed class DamagedCardException(string message, Exception? inner = null) : IOException(message, inner);
