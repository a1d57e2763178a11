using System.Collections.Frozen;

namespace Strongroom.Hsm.Objects;

internal static partial class AttributeKinds
{
    private static readonly FrozenDictionary<AttributeType, Row> ByType = Rows.ToFrozenDictionary(row => row.Type);

    /// <summary>Returns the row of an attribute, or null if this HSM does not know it.</summary>
    public static Row? Find(AttributeType type) => ByType.GetValueOrDefault(type);

    /// <summary>Returns the flag of a boolean attribute; None for other attributes.</summary>
    public static ObjectFlags FlagOf(AttributeType type) => Find(type)?.Flag ?? ObjectFlags.None;

    /// <summary>One attribute. <paramref name="MaxLength"/> is in bytes, and is only used for types with a variable length.</summary>
    internal sealed record Row(AttributeType Type, ValueKind Kind, int MaxLength = 0)
    {
        public Row(AttributeType type, ObjectFlags flag)
            : this(type, ValueKind.Boolean) => Flag = flag;

        public ObjectFlags Flag { get; }
    }
}
