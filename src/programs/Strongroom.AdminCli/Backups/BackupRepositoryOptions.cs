using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.AdminCli.Backups;

/// <summary>The options that name a backup repository.</summary>
internal static class BackupRepositoryOptions
{
    public static readonly Option<string?> Repository = new("--repository")
    {
        Description = "the backup repository: a folder, or an S3 location",
        HelpName = "FOLDER|s3://BUCKET/PREFIX",
    };

    private static readonly Option<string?> Endpoint = new("--s3-endpoint") { Description = "URL of an S3 server other than Amazon's", HelpName = "URL" };
    private static readonly Option<string> SignedFor = NewOption.WithDefault(
        "--s3-region",
        "the region that requests to the S3 server are signed for",
        "NAME",
        "us-east-1"
    );
    private static readonly Option<string?> Credentials = new("--s3-credentials")
    {
        Description = "the access key for S3, in a file in the format of ~/.aws/credentials. `backup repository set` reads it again at each use",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Authorities = new("--s3-ca")
    {
        Description = "the CAs of the S3 server, PEM (default: those that this machine trusts)",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Encryption = new("--s3-encryption")
    {
        Description = "server-side encryption that each upload asks for (default: that of the bucket)",
        HelpName = "AES256|aws:kms",
    };
    private static readonly Option<string?> KmsKey = new("--s3-kms-key")
    {
        Description = "the server's key for aws:kms, which it implies",
        HelpName = "ID|ARN",
    };

    /// <summary>The options for reading a store in S3.</summary>
    public static Option[] S3 => [Endpoint, SignedFor, Credentials, Authorities];

    /// <summary>The further options for uploads.</summary>
    public static Option[] Uploads => [Encryption, KmsKey];

    public static RegionRecord Parse(ParseResult parsed, string store, string region = EndpointRecord.DefaultRegion) =>
        RegionRecord
            .Parse(region, store, parsed.GetValue(Endpoint), parsed.GetValue(SignedFor)!, parsed.GetValue(Credentials), Environment.CurrentDirectory)
            .WithS3Options(parsed.GetValue(Authorities), parsed.GetValue(Encryption), parsed.GetValue(KmsKey));

    /// <summary>Returns --repository and its options for a command that continues this one, possibly in another folder.</summary>
    public static IEnumerable<string> OptionsToRepeat(ParseResult parsed)
    {
        if (Find(parsed) is not { } repository)
        {
            return [];
        }

        return
        [
            Repository.Name,
            repository.Store,
            .. OptionWords.Of(Endpoint, repository.S3Endpoint),
            .. OptionWords.Of(SignedFor, repository.Bucket is null ? null : repository.S3Region),
            .. OptionWords.Of(Credentials, repository.Credentials),
            .. OptionWords.OfPath(parsed, Authorities),
        ];
    }

    /// <summary>Returns the repository that --repository names. Null if that option is not given.</summary>
    /// <param name="dependent">Options that need --repository, in addition to the S3 options.</param>
    public static RegionRecord? Find(ParseResult parsed, params Option[] dependent)
    {
        if (parsed.GetValue(Repository) is not { } store)
        {
            if (S3.Concat(dependent).FirstOrDefault(parsed.IsGiven) is { } given)
            {
                throw new RefusalException($"Option '{given.Name}' needs '{Repository.Name}'.");
            }

            return null;
        }

        var isFolder = !string.IsNullOrWhiteSpace(store) && !store.Contains("://", StringComparison.Ordinal);
        var hasS3Options = parsed.GetValue(Endpoint) is not null || parsed.GetValue(Credentials) is not null;
        if (isFolder && !hasS3Options && !Directory.Exists(store))
        {
            var folder = Path.GetFullPath(store, Environment.CurrentDirectory);
            throw new RefusalException($"There is no folder {folder}.", "Check its name, and that its medium is mounted.");
        }

        return Parse(parsed, store);
    }
}
