using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Migration.KmsKeys;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Clients;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.AdminCli.Migration.LocalKms;

/// <summary><c>strongroom migrate local-kms</c>.</summary>
internal static class MigrateLocalKmsCommand
{
    private const int Largest = 4 << 20;
    private static readonly Argument<string> Seed = new("FILE") { Description = "the seed file, YAML" };

    public static Command Create()
    {
        var command = MigrateCommand.Source(
            "local-kms",
            "Create the keys and aliases of a seed file of local-kms in the KMS, with their ids.",
            "strongroom migrate local-kms seed.yaml",
            RunAsync,
            Loosening.Option
        );
        command.Add(Seed);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, MigrationReport report, CancellationToken cancel)
    {
        var (path, access) = (parsed.GetValue(Seed)!, KmsAccess.Read(Environment.GetEnvironmentVariable));
        if (new FileInfo(path) is not { Exists: true, Length: <= Largest })
        {
            throw new RefusalException(File.Exists(path) ? $"{path} is too large for a seed file." : $"There is no file {path}.");
        }

        using var alone = MigrateCommand.Lock($"{access.Endpoint} {access.Region}");
        using var kms = new KmsCalls(access, cancel);
        try
        {
            var seed = YamlTree.Parse(await SavedText.ReadFileAsync(path, cancel)) as JsonObject ?? [];
            await new SeedMigration(kms, report, parsed.GetValue(Loosening.Option)).RunAsync(seed);
        }
        catch (FormatException wrong)
        {
            throw new RefusalException($"{path} is not a seed file of local-kms: {wrong.Message}.", null, wrong);
        }
    }
}
