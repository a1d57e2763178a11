using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <param name="Name">The alias: alias/…</param>
/// <param name="Key">The id of the key, which is in the same region.</param>
internal sealed record AliasRecord(string Account, string Region, string Name, string Key, DateTimeOffset Created, DateTimeOffset Updated)
{
    public int Format { get; init; } = RecordJson.Format;

    [JsonIgnore]
    public string Path => PathOf(Region, Account, Name);

    [JsonIgnore]
    public string Arn => ArnOf(Region, Account, Name);

    public static string PathOf(string region, string account, string name) => $"aliases/{region}/{account}/{name}";

    public static string ArnOf(string region, string account, string name) => $"arn:{Partitions.Of(region)}:kms:{region}:{account}:{name}";
}
