namespace Strongroom.Hsm.Objects;

/// <summary>Whether a template can or must contain an attribute.</summary>
internal enum Given
{
    /// <summary>It can't, because the HSM sets it: CKR_ATTRIBUTE_READ_ONLY.</summary>
    Never,

    /// <summary>It can't, because this does not fit the way in which the object is created: CKR_TEMPLATE_INCONSISTENT.</summary>
    Contradicts,

    May,

    /// <summary>If it is missing, the answer is CKR_TEMPLATE_INCOMPLETE.</summary>
    Must,
}
