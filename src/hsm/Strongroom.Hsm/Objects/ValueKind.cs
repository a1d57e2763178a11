namespace Strongroom.Hsm.Objects;

/// <summary>The type of an attribute's value.</summary>
internal enum ValueKind
{
    /// <summary>CK_BBOOL: one byte, 0 or 1.</summary>
    Boolean,

    /// <summary>CK_ULONG: eight bytes, little-endian.</summary>
    Number,

    Bytes,

    /// <summary>An unsigned integer, big-endian. Stored without leading zeros.</summary>
    Integer,

    /// <summary>CK_DATE: empty, or eight ASCII digits.</summary>
    Date,

    /// <summary>A list of CK_MECHANISM_TYPE, eight bytes each.</summary>
    Mechanisms,

    Template,
}
