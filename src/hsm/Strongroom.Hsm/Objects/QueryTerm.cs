namespace Strongroom.Hsm.Objects;

/// <summary>One step of a key search, as the client sent it.</summary>
/// <param name="Type">The attribute to test, if the operator needs one.</param>
/// <param name="Value">The value to compare with, in the encoding of PKCS#11.</param>
public readonly record struct QueryTerm(QueryOperator Operator, AttributeType Type, ReadOnlyMemory<byte> Value);
