using System.Collections.Frozen;

namespace Strongroom.Hsm.Objects;

internal static partial class ObjectRules
{
    private static readonly FrozenDictionary<(ObjectClass Class, KeyType? KeyType), FrozenDictionary<AttributeType, AttributeRule>> ByKind =
        Kinds.ToFrozenDictionary(kind => (kind.Class, kind.KeyType), kind => kind.Rules.SelectMany(rules => rules).ToFrozenDictionary(rule => rule.Type));

    private static readonly FrozenDictionary<(ObjectClass Class, KeyType? KeyType), ObjectFlags> Flags = ByKind.ToFrozenDictionary(
        kind => kind.Key,
        kind => kind.Value.Keys.Aggregate(ObjectFlags.None, (flags, type) => flags | AttributeKinds.FlagOf(type))
    );

    /// <summary>Returns the rules for a type of object, or null if the HSM does not support it.</summary>
    /// <param name="keyType">The type of a key; null for certificates and data objects.</param>
    public static FrozenDictionary<AttributeType, AttributeRule>? Find(ObjectClass objectClass, KeyType? keyType) =>
        ByKind.GetValueOrDefault((objectClass, keyType));

    /// <summary>Returns the boolean attributes of a type of object.</summary>
    public static ObjectFlags FlagsOf(ObjectClass objectClass, KeyType? keyType) => Flags.GetValueOrDefault((objectClass, keyType));

    private sealed record Kind(ObjectClass Class, KeyType? KeyType, AttributeRule[][] Rules);
}
