namespace Strongroom.Hsm.Identifiers;

/// <summary>Identifies a creation, change or destruction cluster-wide, by the instance that requested it.</summary>
internal readonly record struct CreationId(InstanceKey Instance, CreationNumber Number);
