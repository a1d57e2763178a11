namespace Strongroom.Hsm.KmsState;

/// <summary>Another cluster with which multi-Region KMS keys can be exchanged. An admin has enrolled it.</summary>
/// <param name="Name">The name that the admin has chosen.</param>
/// <param name="Key">The public key that verifies its signatures.</param>
public sealed record KeyPartner(string Name, ReadOnlyMemory<byte> Key);
