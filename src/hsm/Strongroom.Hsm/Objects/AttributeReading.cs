namespace Strongroom.Hsm.Objects;

/// <summary>One attribute that was read, or the reason why it can't be read. The other attributes are returned even if one fails.</summary>
/// <param name="Rv"><see cref="Rv.Ok"/>, <see cref="Rv.AttributeSensitive"/> or <see cref="Rv.AttributeTypeInvalid"/>.</param>
/// <param name="Value">The value in the encoding of PKCS#11; null if it can't be read or is a template.</param>
/// <param name="Nested">The attributes, if it is a template that can be read.</param>
public readonly record struct AttributeReading(AttributeType Type, Rv Rv, ReadOnlyMemory<byte>? Value, RawAttribute[]? Nested)
{
    /// <summary>Whether the value is part of a key. The receiver must then clear it.</summary>
    public bool IsSecret { get; init; }

    /// <summary>An upper bound of its size in a reply, in bytes.</summary>
    internal int Size => 32 + (Value?.Length ?? 0) + (Nested?.Sum(member => 16 + member.Value.Length) ?? 0);
}
