namespace Strongroom.HsmHost.Identity;

/// <summary>A step in the creation of an HSM or cluster is refused. The message is for the person who ran it.</summary>
public sealed class IdentityException(string message) : Exception(message);
