namespace Strongroom.HsmHost.Identity;

/// <summary>
/// A step in the creation of an HSM or a cluster is refused, for example because a certificate is for another key. The message is written
/// for the person who runs the step.
/// </summary>
public sealed class IdentityException(string message) : Exception(message);
