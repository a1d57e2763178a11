namespace Strongroom.Deployment.Stores;

/// <summary>The store works, but keeps a file: the credentials can't delete, or an object lock holds it.</summary>
public sealed class DeletionRefusedException(string message, Exception? inner = null) : IOException(message, inner);
