namespace Strongroom.Hsm.Keys;

/// <summary>A generated key pair. The caller must dispose both keys.</summary>
public readonly record struct KeyPair(KeyMaterial Public, KeyMaterial Private);
