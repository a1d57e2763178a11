namespace Strongroom.Client;

/// <summary>
/// A server answered but did not prove that it belongs to the cluster. Its certificate has expired, or has another CA or key. No request
/// was sent to it.
/// </summary>
public sealed class HsmNotTrustedException(string message, Exception? innerException = null) : Exception(message, innerException);
