namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>An external key can't be used now. The message names the key and the cause.</summary>
public sealed class ExternalKeyException(string message) : Exception(message);
