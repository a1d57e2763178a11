using System.CommandLine;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Signatures;
using Strongroom.Deployment;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;

namespace Strongroom.AdminCli.Regions;

/// <summary><c>strongroom region</c> configures where the backups of each region are stored.</summary>
internal static class RegionCommand
{
    private static readonly Option<string> Region = new("--region")
    {
        Description = "the region's name, as clients of the CloudHSM API use it",
        HelpName = "REGION",
        Required = true,
    };
    private static readonly Option<string> Store = new("--store")
    {
        Description = "a folder, or an S3 location (s3://BUCKET/PREFIX)",
        HelpName = "FOLDER|s3://BUCKET/PREFIX",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "key file that protects the keys of the backups; created if missing. All deployments that share the store need the same file",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> Endpoint = new("--s3-endpoint") { Description = "URL of an S3 server other than Amazon's", HelpName = "URL" };
    private static readonly Option<string> SignedFor = new("--s3-region")
    {
        Description = "the region that requests to the S3 server are signed for",
        HelpName = "NAME",
        DefaultValueFactory = _ => "us-east-1",
    };
    private static readonly Option<string?> Credentials = new("--s3-credentials")
    {
        Description = "the access key for S3, in a file in the format of ~/.aws/credentials; read again at each use",
        HelpName = "FILE",
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("region", "Store a region's backups outside this deployment, where deployments on other machines can also use them.")
            {
                CommandLineOptions.Command(
                    "store",
                    "Choose where a region's backups are stored. Existing backups are moved there. Deployments with the same location and key see each other's backups.",
                    "strongroom region store --region xx-west-1 --store /mnt/backups --key region.key",
                    StoreAsync,
                    CommandLineOptions.Directory,
                    Region,
                    Store,
                    Key,
                    Endpoint,
                    SignedFor,
                    Credentials
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the regions whose backups are stored outside this deployment.",
                    "strongroom region list",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom region list"
        );

    private static async Task<int> StoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var record = Read(
            parsed.GetValue(Region)!,
            parsed.GetValue(Store)!,
            parsed.GetValue(Endpoint),
            parsed.GetValue(SignedFor)!,
            parsed.GetValue(Credentials),
            Environment.CurrentDirectory
        );
        ServiceFolders.Require(layout, record);
        layout.Create();
        var key = Path.GetFullPath(parsed.GetValue(Key)!);
        var isNew = !File.Exists(key);
        await new RegionFiles(layout).WriteAsync(parsed.GetValue(Region)!, record, key, cancel);
        Screen.Done($"{parsed.GetValue(Region)} has its backups in {record.Store}");
        if (isNew)
        {
            Screen.Line(
                $"{key} is new. Keep a copy away from this machine and from the backups, because anyone who has both can read the keys. Other deployments need it to use the backups."
            );
        }

        return 0;
    }

    /// <summary>Checks the settings of a region's backup store.</summary>
    /// <param name="region">The region's name.</param>
    /// <param name="store">A folder, or a location in S3.</param>
    /// <param name="endpoint">The URL of the S3 server. Null: Amazon's server.</param>
    /// <param name="signedFor">The region for which requests to S3 are signed.</param>
    /// <param name="credentials">The file with the access key for S3.</param>
    /// <param name="folder">The folder in which relative paths start.</param>
    /// <exception cref="RefusalException">A setting is not valid, or the settings contradict each other.</exception>
    public static RegionRecord Read(string region, string store, string? endpoint, string signedFor, string? credentials, string folder)
    {
        if (!RegionName.IsValid(region))
        {
            throw new RefusalException($"'{region}' is not a region as AWS names them, e.g. xx-west-1.");
        }

        var isFolder = !store.Contains("://", StringComparison.Ordinal);
        var record = new RegionRecord(RegionRecord.CurrentFormat, isFolder ? Path.GetFullPath(store, folder) : store)
        {
            S3Endpoint = endpoint,
            S3Region = signedFor,
            Credentials = credentials is null ? null : Path.GetFullPath(credentials, folder),
        };
        return record switch
        {
            _ when isFolder && endpoint is null && credentials is null => Directory.Exists(record.Store)
                ? record
                : throw new RefusalException($"There is no folder {record.Store}.", $"mkdir -m 700 {ShellEnvironment.Quote(record.Store)}"),
            _ when isFolder => throw new RefusalException($"{store} is a folder; S3's options are for a store in S3.", "--store s3://BUCKET/PREFIX"),
            { Bucket: not { Name.Length: > 0 } } => throw new RefusalException($"{store} is neither a folder nor a place in S3.", "--store s3://BUCKET/PREFIX"),
            { Credentials: null } => throw new RefusalException(
                "S3 asks for an access key.",
                "--s3-credentials FILE, with the lines [default], aws_access_key_id = …, aws_secret_access_key = …"
            ),
            _ when endpoint is not null && (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http")) =>
                throw new RefusalException($"{endpoint} is not the URL of a server.", "--s3-endpoint https://HOST:PORT"),
            _ => record,
        };
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var regions = new RegionFiles(parsed.Layout());
        Results.Print(parsed, ["region", "backups"], [.. regions.Stored.Select(region => new Cell[] { region, regions.Read(region)!.Store })]);
        return Task.FromResult(0);
    }
}
