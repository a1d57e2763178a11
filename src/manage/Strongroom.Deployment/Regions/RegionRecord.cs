using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Regions;

/// <summary>region.json: where the backups of a region are stored.</summary>
/// <param name="Format">The format of the file.</param>
/// <param name="Store">The path of a folder, or s3://BUCKET/PREFIX.</param>
public sealed record RegionRecord(int Format, string Store)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The URL of an S3 server that is not Amazon's.</summary>
    public string? S3Endpoint { get; init; }

    /// <summary>The region for which requests to the S3 server are signed.</summary>
    public string S3Region { get; init; } = "us-east-1";

    /// <summary>A file with the access key for S3, in the format of the AWS CLI.</summary>
    public string? Credentials { get; init; }

    /// <summary>The bucket, and the prefix of the names in it. Null if the store is a folder.</summary>
    [JsonIgnore]
    public (string Name, string Prefix)? Bucket
    {
        get
        {
            const string Scheme = "s3://";
            if (!Store.StartsWith(Scheme, StringComparison.Ordinal))
            {
                return null;
            }

            var place = Store[Scheme.Length..].Trim('/').Split('/', 2);
            return (place[0], place.Length == 2 ? place[1] + "/" : "");
        }
    }
}
