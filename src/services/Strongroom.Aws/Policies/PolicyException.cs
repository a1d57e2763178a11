namespace Strongroom.Aws.Policies;

/// <summary>
/// The server does not support a part of a policy document. The whole document is refused, because the skipped rule could be the one that
/// denies.
/// </summary>
public sealed class PolicyException(string message, Exception? inner = null) : Exception(message, inner);
