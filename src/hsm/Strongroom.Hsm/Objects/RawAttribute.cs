namespace Strongroom.Hsm.Objects;

/// <summary>
/// One attribute of a template as the caller sent it. It is not checked yet. It contains either the bytes of the value, in the encoding of
/// PKCS#11 on a little-endian 64-bit machine (CK_ULONG 8 bytes, CK_BBOOL 1 byte), or a nested template.
/// </summary>
/// <param name="Value">The bytes of the value; empty for a nested template.</param>
/// <param name="Nested">The template in CKA_WRAP_TEMPLATE and similar attributes; else null. It can't contain further templates.</param>
public readonly record struct RawAttribute(AttributeType Type, ReadOnlyMemory<byte> Value, RawAttribute[]? Nested = null);
