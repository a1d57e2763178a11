using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>An object of KMIP, as it is stored. docs/reference/kms-formats.md describes the format.</summary>
/// <param name="Key">The id of the KMS key that encrypts <paramref name="DataKey"/>.</param>
/// <param name="Content">Encrypted under the data key.</param>
internal sealed record KmipObject(KmipScope Scope, string Id, DateTimeOffset Created, string Key, byte[] DataKey, byte[] Content)
{
    /// <summary>The format of certificates, split keys, wrapped keys, and objects with a salt length or a substitute id. All others have format 1.</summary>
    public const int NewerFormat = 2;

    /// <summary>How long an operator can undo Destroy.</summary>
    public static readonly TimeSpan WaitingPeriod = TimeSpan.FromDays(30);

    public int Format { get; init; } = RecordJson.Format;

    /// <summary>See <see cref="AttributeSet.Serialize"/>.</summary>
    public byte[] Attributes { get; init; } = [];

    /// <summary>A copy of the attribute Name, for the index.</summary>
    public string[] Names { get; init; } = [];

    /// <summary>When the record will be deleted; null if the object is not destroyed.</summary>
    public DateTimeOffset? Deletion { get; init; }

    internal string Path => PathOf(Id);

    /// <summary>The identifier that clients use. See <see cref="KmipScope.SubstituteFor"/>.</summary>
    internal string Identifier => KmipScope.IsSubstitute(Id) ? AttributeSet.Deserialize(Attributes)[KmipTag.UniqueIdentifier]!.Text : Id;

    internal string Arn => Scope.ArnOf(Id);

    /// <summary>Sorts by scope, and then the newest object first.</summary>
    internal string Position => $"{Scope.Name}/{long.MaxValue - Created.UtcTicks:x16}/{Id}";

    public static string PathOf(string id) => $"kmip-objects/{id}";

    /// <summary>Whether the two objects are the public and the private key of one pair.</summary>
    public bool IsOtherHalfOf(KmipObject other)
    {
        var attributes = AttributeSet.Deserialize(Attributes);
        var types = (attributes.Type, AttributeSet.Deserialize(other.Attributes).Type);
        var links = attributes.Values(KmipTag.Link).Select(link => link.Find(KmipTag.LinkedObjectIdentifier));
        return types is (ObjectType.PublicKey, ObjectType.PrivateKey) or (ObjectType.PrivateKey, ObjectType.PublicKey)
            && (Created == other.Created || links.Any(link => link?.Text == other.Identifier));
    }

    public KmipObject WithoutNames(string[] names)
    {
        var attributes = AttributeSet.Deserialize(Attributes);
        attributes.RemoveNames(names);
        return this with { Attributes = attributes.Serialize(), Names = attributes.Names };
    }

    /// <summary>Returns the object with these attributes. A new DestroyDate begins its waiting period.</summary>
    public KmipObject WithAttributes(AttributeSet attributes, DateTimeOffset now)
    {
        var isDestroyed = attributes[KmipTag.DestroyDate] is not null;
        var needsNewerFormat =
            KmipScope.IsSubstitute(Id)
            || attributes.Type is ObjectType.Certificate or ObjectType.SplitKey
            || attributes.Values(KmipTag.CryptographicParameters).Any(parameters => parameters.All(KmipTag.SaltLength) is not []);
        return this with
        {
            Attributes = attributes.Serialize(),
            Names = attributes.Names,
            Format = needsNewerFormat ? NewerFormat : Format,
            Deletion = isDestroyed ? Deletion ?? (now + WaitingPeriod) : null,
        };
    }
}

/// <summary>A set of objects that some clients share, such as the nodes of one database.</summary>
internal sealed record KmipScope(
    [property: JsonConverter(typeof(RepeatedText))] string Account,
    [property: JsonConverter(typeof(RepeatedText))] string Region,
    [property: JsonConverter(typeof(RepeatedText))] string Name
)
{
    private const string Imported = "imported-";

    /// <summary>The resource of the operators' actions.</summary>
    internal string Arn => $"arn:{Partitions.Of(Region)}:kmip:{Region}:{Account}:scope/{Name}";

    public static KmipScope Of(AwsCall call, string name) => new(call.Caller.AccountId, call.Region, name);

    public static bool IsSubstitute(string id) => id.StartsWith(Imported, StringComparison.Ordinal);

    /// <summary>Derives a record id from an imported identifier.</summary>
    /// <remarks>It is used if another scope has the same identifier, or if the identifier can't be in a path.</remarks>
    public string SubstituteFor(string identifier) =>
        Imported + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Account}/{Region}/{Name}/{identifier}")), 0, 16);

    public string ArnOf(string id) => $"arn:{Partitions.Of(Region)}:kmip:{Region}:{Account}:object/{Name}/{id}";
}
