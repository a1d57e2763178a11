namespace Strongroom.Hsm.Objects;

/// <summary>The handles of a generated key pair.</summary>
public readonly record struct KeyPairHandles(ObjectHandle Public, ObjectHandle Private);
