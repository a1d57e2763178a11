using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Objects;

/// <summary>Reads the attributes of an object that are not secret, in the encoding of PKCS#11.</summary>
internal static class OpenAttributes
{
    private static readonly byte[] False = [0];
    private static readonly byte[] True = [1];
    private static readonly byte[] Zero = new byte[sizeof(ulong)];

    // CK_UNAVAILABLE_INFORMATION: the HSM does not know how the key was generated.
    private static readonly byte[] Unavailable = [255, 255, 255, 255, 255, 255, 255, 255];

    /// <returns>False if the object does not have the attribute, or it is secret.</returns>
    public static bool TryRead(HsmObject item, AttributeType type, out ReadOnlyMemory<byte> value)
    {
        value = default;
        if (ObjectRules.Find(item.Class, item.KeyType) is not { } rules || !rules.TryGetValue(type, out AttributeRule? rule) || rule.Secret)
        {
            return false;
        }

        ObjectFlags flag = AttributeKinds.FlagOf(type);
        if (flag != ObjectFlags.None)
        {
            value = item.Has(flag) ? True : False;
            return true;
        }

        return item.Attributes.TryGet(type, out value) || TryCompute(item, type, out value);
    }

    // Returns the derived or default value of an attribute that is not stored. False if it has neither.
    private static bool TryCompute(HsmObject item, AttributeType type, out ReadOnlyMemory<byte> value)
    {
        byte[]? computed = type switch
        {
            AttributeType.Class => EncodeNumber((ulong)item.Class),
            AttributeType.KeyType when item.KeyType is { } keyType => EncodeNumber((ulong)keyType),
            AttributeType.UniqueId => Encoding.ASCII.GetBytes($"{item.Handle.Value:x16}"),
            AttributeType.ModulusBits => EncodeBitLength(item.Attributes.Get(AttributeType.Modulus)),
            AttributeType.KeyGenMechanism => Unavailable,
            AttributeType.CertificateCategory or AttributeType.JavaMidpSecurityDomain => Zero,
            AttributeType.NameHashAlgorithm => EncodeNumber(Ckm.Sha1), // the standard's default value
            AttributeType.Label
            or AttributeType.Id
            or AttributeType.Subject
            or AttributeType.StartDate
            or AttributeType.EndDate
            or AttributeType.Application
            or AttributeType.ObjectId
            or AttributeType.Issuer
            or AttributeType.SerialNumber
            or AttributeType.Url
            or AttributeType.HashOfSubjectPublicKey
            or AttributeType.HashOfIssuerPublicKey
            or AttributeType.PublicKeyInfo
            or AttributeType.AllowedMechanisms => [],
            _ => null,
        };
        value = computed;
        return computed is not null;
    }

    private static byte[]? EncodeBitLength(ReadOnlySpan<byte> modulus) =>
        modulus.IsEmpty ? null : EncodeNumber((ulong)((8 * modulus.Length) - byte.LeadingZeroCount(modulus[0])));

    /// <summary>Whether the object has all attributes of a query with the same values. Secret attributes never match.</summary>
    public static bool Match(HsmObject item, Template query) =>
        (item.Flags & query.Given) == query.Set // each boolean that the query gives has the same value
        && SupportsFlags(item, query.Given)
        && HasValues(item, query.Values);

    /// <summary>Whether the object has the attributes that another key's template (CKA_WRAP_TEMPLATE) requires.</summary>
    public static bool Match(HsmObject item, AttributeBlob wanted) => HasValues(item, wanted.Unpack());

    private static bool HasValues(HsmObject item, IReadOnlyDictionary<AttributeType, ReadOnlyMemory<byte>> wanted)
    {
        foreach ((AttributeType type, ReadOnlyMemory<byte> value) in wanted)
        {
            if (!TryRead(item, type, out ReadOnlyMemory<byte> actual) || !actual.Span.SequenceEqual(value.Span))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the attributes of a nested template.</summary>
    public static RawAttribute[] UnpackTemplate(ReadOnlySpan<byte> packed) =>
        [.. AttributeBlob.Read(packed).Unpack().OrderBy(pair => pair.Key).Select(pair => new RawAttribute(pair.Key, pair.Value))];

    public static byte[] EncodeNumber(ulong value) => BitConverter.GetBytes(value);

    // Whether this kind of object has all these boolean attributes. If it lacks one, even a query for false must fail.
    private static bool SupportsFlags(HsmObject item, ObjectFlags flags) => (ObjectRules.FlagsOf(item.Class, item.KeyType) & flags) == flags;
}
