namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>A share is refused. The message says why, and contains nothing secret.</summary>
public sealed class ShareException(string message) : Exception(message);
