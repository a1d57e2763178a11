namespace Strongroom.Client.Keys;

/// <summary>An entry in the list of a user's keys.</summary>
/// <param name="Label">The key's label.</param>
/// <param name="Kind">The kind of key. It decides which method of <see cref="HsmKeyStore"/> returns the key.</param>
public sealed record HsmKeyDescription(string Label, HsmKeyKind Kind);
