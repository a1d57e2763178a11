namespace Strongroom.Hsm.Objects;

/// <summary>How an object is created.</summary>
internal enum Origin
{
    /// <summary>C_CreateObject: the caller provides the values.</summary>
    Create,

    /// <summary>C_GenerateKey and C_GenerateKeyPair.</summary>
    Generate,

    /// <summary>C_UnwrapKey.</summary>
    Unwrap,

    /// <summary>C_DeriveKey.</summary>
    Derive,
}
