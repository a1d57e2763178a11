using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using ObjectType = Strongroom.Kmip.ObjectType;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>Parts of KMIP's requests.</summary>
internal static class Items
{
    public static readonly byte[] Secret = [.. Enumerable.Range(100, 32).Select(number => (byte)number)];

    public static Ttlv Active => Ttlv.Of(ActivationDate, DateTimeOffset.UnixEpoch);

    public static Ttlv Named(string name) => Ttlv.Of(Name, Ttlv.Of(NameValue, name), Ttlv.Of(NameType, ItemType.Enumeration, 1));

    public static Ttlv Custom(string name, string value, int index = 0) => new KmipAttribute(name, Ttlv.Of(AttributeValue, value), index).Write(14);

    /// <summary>Returns an attribute in the form of KMIP 1.4.</summary>
    public static Ttlv Old(Ttlv attribute) => attribute.Tag == KmipTag.Attribute ? attribute : KmipAttribute.Read(attribute).Write(14);

    public static Ttlv Because(Revocation reason) => Ttlv.Of(RevocationReason, Ttlv.Of(RevocationReasonCode, reason));

    public static Ttlv Mode(BlockMode mode, params Ttlv[] more) => Ttlv.Of(CryptographicParameters, [Ttlv.Of(BlockCipherMode, mode), .. more]);

    /// <summary>The fields of Create for an AES-256 key.</summary>
    public static Ttlv[] NewKey(params Ttlv[] attributes) =>
        [
            Ttlv.Of(KmipTag.ObjectType, ObjectType.SymmetricKey),
            Ttlv.Of(
                TemplateAttribute,
                attributes
                    .Concat([
                        Ttlv.Of(CryptographicAlgorithm, Algorithm.Aes),
                        Ttlv.Of(CryptographicLength, 256),
                        Ttlv.Of(CryptographicUsageMask, Usage.Encrypt | Usage.Decrypt),
                    ])
                    .Select(Old)
            ),
        ];

    public static Ttlv Block(byte[] material) => Ttlv.Of(KeyBlock, Ttlv.Of(KeyFormatType, KeyFormat.Raw), Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, material)));

    /// <summary>The fields of Import for an AES-256 key.</summary>
    public static Ttlv[] Imported(string id, byte[] material, params Ttlv[] attributes) =>
        [Ttlv.Of(UniqueIdentifier, id), NewKey()[0], .. NewKey(attributes)[1].Items, Ttlv.Of(SymmetricKey, Block(material))];

    public static Ttlv NewPair(Algorithm algorithm, int bits) =>
        Ttlv.Of(CommonAttributes, Ttlv.Of(CryptographicAlgorithm, algorithm), Ttlv.Of(CryptographicLength, bits));

    public static Ttlv Item(Operation operation, params Ttlv?[] fields) =>
        Ttlv.Of(BatchItem, Ttlv.Of(KmipTag.Operation, operation), Ttlv.Of(RequestPayload, fields));

    public static byte[] Message(int version, Ttlv? option, params Ttlv[] items) =>
        TtlvCodec.Write(Ttlv.Of(RequestMessage, [Ttlv.Of(RequestHeader, Versions.Write(version), option, Ttlv.Of(BatchCount, items.Length)), .. items]));

    /// <summary>A request that succeeds for an active key with the attribute x-a, except that Activate and Destroy need another state.</summary>
    public static Ttlv Sample(Operation operation, Ttlv id) =>
        Item(
            operation,
            operation switch
            {
                Operation.Create => NewKey(),
                Operation.CreateKeyPair => [NewPair(Algorithm.Ec, 256)],
                Operation.Register => [.. NewKey(Custom("x-a", "1")), Ttlv.Of(SymmetricKey, Block(Secret))],
                Operation.Import => Imported($"{Guid.NewGuid()}", Secret),
                Operation.Locate => [Ttlv.Of(MaximumItems, 5), Ttlv.Of(Attributes, id, Active)],
                Operation.Query => [Ttlv.Of(QueryFunction, ItemType.Enumeration, 1)],
                Operation.DiscoverVersions => [Versions.Write(12)],
                Operation.AddAttribute or Operation.ModifyAttribute or Operation.SetAttribute => [id, Ttlv.Of(NewAttribute, Custom("x-a", "2"))],
                Operation.DeleteAttribute => [id, Ttlv.Of(CurrentAttribute, Custom("x-a", "1"))],
                Operation.Revoke => [id, Because(Revocation.Superseded)],
                Operation.Encrypt or Operation.Decrypt => [id, Mode(BlockMode.Cbc), Ttlv.Of(Data, new byte[16]), Ttlv.Of(IvCounterNonce, new byte[16])],
                _ => [id],
            }
        );

    public static IEnumerable<Ttlv> Deep(this Ttlv item, KmipTag tag) => item.Tag == tag ? [item] : item.Items.SelectMany(field => field.Deep(tag));

    public static Ttlv One(this Ttlv response, KmipTag tag) =>
        response.Deep(tag).ToArray() is [var only]
            ? only
            : throw new InvalidOperationException($"Not one {tag}. {response.Deep(ResultMessage).FirstOrDefault()?.Text}");

    public static byte[] BytesOf(this Ttlv response, KmipTag tag) => response.One(tag).Bytes.ToArray();

    /// <summary>OK or the reason, for each item.</summary>
    public static string Result(this Ttlv response) =>
        string.Join(' ', response.Deep(BatchItem).Select(item => item.Choice<Reason>(ResultReason)?.ToString() ?? "OK"));
}
