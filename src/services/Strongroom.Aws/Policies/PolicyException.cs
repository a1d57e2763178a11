namespace Strongroom.Aws.Policies;

/// <summary>A part of a policy is not supported. The whole policy is refused, as that part might be a Deny.</summary>
public sealed class PolicyException(string message, Exception? inner = null) : Exception(message, inner);
