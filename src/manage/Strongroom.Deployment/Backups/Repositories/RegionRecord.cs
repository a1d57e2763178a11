using System.Text.Json.Serialization;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>region.json: where the backups of a region are stored.</summary>
/// <param name="Store">The path of a folder, or s3://BUCKET/PREFIX.</param>
public sealed record RegionRecord(int Format, string Store)
{
    /// <summary>The format of a record without <see cref="S3Secret"/>.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The format of a record with <see cref="S3Secret"/>. Newer formats are refused.</summary>
    public const int FormatWithKey = 2;

    /// <summary>The URL of an S3 server that is not Amazon's.</summary>
    public string? S3Endpoint { get; init; }

    public string S3Region { get; init; } = "us-east-1";

    /// <summary>A file with the access key for S3, in the format of the AWS CLI.</summary>
    public string? Credentials { get; init; }

    /// <summary>The id of the access key for S3, in place of <see cref="Credentials"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? S3AccessKey { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? S3Secret { get; init; }

    /// <summary>Whether the folder got a mark when it was chosen. A folder without the mark and without backups is then only a mount point.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsMarked { get; init; }

    /// <summary>The CAs of the S3 server in PEM. Null: the CAs that the machine trusts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? S3Authorities { get; init; }

    /// <summary>The server-side encryption that uploads ask for: AES256 or aws:kms. Null: the bucket's default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? S3Encryption { get; init; }

    /// <summary>The key for aws:kms. Null: the server's default key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? S3KmsKey { get; init; }

    /// <summary>The bucket, and the prefix of the names in it. Null if the repository is a folder.</summary>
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

            var parts = Store[Scheme.Length..].Trim('/').Split('/', 2);
            return (parts[0], parts.Length == 2 ? parts[1] + "/" : "");
        }
    }

    // The default implementation would print the secret.
    public override string ToString() => Store;

    /// <summary>Adds the options for an S3 server with a private CA, and for server-side encryption.</summary>
    /// <exception cref="RefusalException">An option is not valid for this repository.</exception>
    public RegionRecord WithS3Options(string? caFile, string? encryption, string? kmsKey)
    {
        if (caFile is null && encryption is null && kmsKey is null)
        {
            return this;
        }

        if (Bucket is null)
        {
            throw NotInS3(Store);
        }

        if (caFile is not null && S3Endpoint?.StartsWith("http:", StringComparison.OrdinalIgnoreCase) == true)
        {
            throw new RefusalException($"{S3Endpoint} does not use TLS, so a CA has no effect.", "--s3-endpoint https://HOST:PORT");
        }

        if (encryption is not (null or "AES256" or "aws:kms"))
        {
            throw new RefusalException($"Unknown server-side encryption {encryption}. Known: AES256, aws:kms.");
        }

        if (encryption == "AES256" && kmsKey is not null)
        {
            throw new RefusalException("AES256 uses no KMS key.", "--s3-encryption aws:kms");
        }

        if (kmsKey is not null && (kmsKey.Length == 0 || kmsKey.AsSpan().ContainsAnyExceptInRange('!', '~')))
        {
            throw new RefusalException($"'{kmsKey}' is not the id or ARN of a key.");
        }

        return this with
        {
            S3Authorities = caFile is null ? null : SettingFile.ReadAuthorities(caFile),
            S3Encryption = kmsKey is null ? encryption : "aws:kms",
            S3KmsKey = kmsKey,
        };
    }

    /// <summary>Checks the settings of a region's backup repository.</summary>
    /// <param name="endpoint">The URL of the S3 server. Null: Amazon's server.</param>
    /// <param name="signedFor">The region for which requests to S3 are signed.</param>
    /// <param name="credentials">The file with the access key for S3.</param>
    /// <param name="folder">The folder in which relative paths start.</param>
    /// <exception cref="RefusalException">A setting is not valid, or the settings contradict each other.</exception>
    public static RegionRecord Parse(string region, string repository, string? endpoint, string signedFor, string? credentials, string folder)
    {
        if (!RegionName.IsValid(region))
        {
            throw new RefusalException($"'{region}' is not a region as AWS names them, e.g. xx-west-1.");
        }

        // An unset variable in a script would otherwise choose the current folder.
        if (string.IsNullOrWhiteSpace(repository))
        {
            throw new RefusalException("The location of the backup repository is empty.", "Name a folder, or s3://BUCKET/PREFIX.");
        }

        var isFolder = !repository.Contains("://", StringComparison.Ordinal);
        var record = new RegionRecord(CurrentFormat, isFolder ? Path.GetFullPath(repository, folder) : repository)
        {
            IsMarked = isFolder,
            S3Endpoint = endpoint,
            S3Region = signedFor,
            Credentials = credentials is null ? null : Path.GetFullPath(credentials, folder),
        };
        if (isFolder)
        {
            record.RequireFolder(repository);
        }
        else
        {
            record.RequireBucket();
        }

        return record;
    }

    private static RefusalException NotInS3(string repository) =>
        new($"{repository} is a folder; S3's options are for a repository in S3.", "Name a repository in S3 as s3://BUCKET/PREFIX.");

    private void RequireFolder(string asGiven)
    {
        if (S3Endpoint is not null || Credentials is not null)
        {
            throw NotInS3(asGiven);
        }

        if (!FolderRepository.Exists(this))
        {
            throw new RefusalException($"There is no folder {Store}.", $"mkdir -m 700 {ShellWord.Quote(Store)}");
        }
    }

    private void RequireBucket()
    {
        if (Bucket is not { Name.Length: > 0 })
        {
            throw new RefusalException($"{Store} is neither a folder nor a place in S3.", "Name a repository in S3 as s3://BUCKET/PREFIX.");
        }

        if (Credentials is null)
        {
            throw new RefusalException(
                "S3 asks for an access key.",
                "--s3-credentials FILE, with the lines [default], aws_access_key_id = …, aws_secret_access_key = …"
            );
        }

        var isHttpUrl = Uri.TryCreate(S3Endpoint, UriKind.Absolute, out var url) && url.Scheme is "https" or "http";
        if (S3Endpoint is not null && !isHttpUrl)
        {
            throw new RefusalException($"{S3Endpoint} is not the URL of a server.", "--s3-endpoint https://HOST:PORT");
        }
    }
}
