namespace Strongroom.Hsm.Identifiers;

/// <summary>
/// Identifies one creation, change or destruction in the whole cluster: the instance that requested it, and the number that the instance
/// gave to it.
/// </summary>
internal readonly record struct CreationId(InstanceKey Instance, CreationNumber Number);
