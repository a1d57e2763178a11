namespace Strongroom.Hsm.Objects;

public readonly record struct KeyPairHandles(ObjectHandle Public, ObjectHandle Private);
