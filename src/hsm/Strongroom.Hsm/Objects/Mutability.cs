namespace Strongroom.Hsm.Objects;

/// <summary>How an attribute can change after the object was created.</summary>
internal enum Mutability
{
    Never,

    /// <summary>Only in the template of a copy, not with C_SetAttributeValue.</summary>
    InCopy,

    Freely,

    OnlyToTrue,

    OnlyToFalse,

    /// <summary>Only by an admin, and not when the object is created.</summary>
    ByAdmin,
}
