using System.Text.Json.Serialization;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>An object of KMIP, as it is stored. docs/reference/kms-formats.md describes the format.</summary>
/// <param name="Key">The id of the KMS key that encrypts <paramref name="DataKey"/>.</param>
/// <param name="Content">Encrypted under the data key.</param>
internal sealed record KmipObject(KmipScope Scope, string Id, DateTimeOffset Created, string Key, byte[] DataKey, byte[] Content)
{
    /// <summary>How long an operator can undo Destroy.</summary>
    public static readonly TimeSpan WaitingPeriod = TimeSpan.FromDays(30);

    public int Format { get; init; } = RecordJson.Format;

    /// <summary>See <see cref="AttributeSet.Write"/>.</summary>
    public byte[] Attributes { get; init; } = [];

    /// <summary>A copy of the attribute Name, for the index.</summary>
    public string[] Names { get; init; } = [];

    /// <summary>When the record will be deleted; null if the object is not destroyed.</summary>
    public DateTimeOffset? Deletion { get; init; }

    internal string Path => PathOf(Id);

    internal string Arn => Scope.ArnOf(Id);

    /// <summary>Sorts by scope, and then the newest object first.</summary>
    internal string Position => $"{Scope.Name}/{long.MaxValue - Created.UtcTicks:x16}/{Id}";

    public static string PathOf(string id) => $"kmip-objects/{id}";

    public KmipObject Without(string[] names)
    {
        var attributes = AttributeSet.Read(Attributes);
        attributes.RemoveNames(names);
        return this with { Attributes = attributes.Write(), Names = attributes.Names };
    }

    public KmipObject With(AttributeSet attributes, DateTimeOffset now) =>
        this with
        {
            Attributes = attributes.Write(),
            Names = attributes.Names,
            Deletion = attributes[KmipTag.DestroyDate] is null ? null : Deletion ?? now + WaitingPeriod,
        };
}

/// <summary>A set of objects that some clients share, such as the nodes of one database.</summary>
internal sealed record KmipScope(
    [property: JsonConverter(typeof(RepeatedText))] string Account,
    [property: JsonConverter(typeof(RepeatedText))] string Region,
    [property: JsonConverter(typeof(RepeatedText))] string Name
)
{
    public string ArnOf(string id) => $"arn:{Partitions.Of(Region)}:kmip:{Region}:{Account}:object/{Name}/{id}";
}
