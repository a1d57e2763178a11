namespace Strongroom.Hsm.Objects;

/// <summary>One page of matching objects.</summary>
/// <param name="Handles">At most the requested number.</param>
public sealed record FindPage(IReadOnlyList<ObjectHandle> Handles, bool More);
