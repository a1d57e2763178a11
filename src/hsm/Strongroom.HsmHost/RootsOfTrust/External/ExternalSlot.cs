namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>The part of root.json for an external key.</summary>
/// <param name="Wrapped">The secret that opens the root key, encrypted under <paramref name="Key"/>.</param>
internal sealed record ExternalSlot(ExternalKey Key, byte[] Wrapped);
