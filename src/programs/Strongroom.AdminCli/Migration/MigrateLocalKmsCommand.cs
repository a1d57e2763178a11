using Strongroom.Aws.Clients;
using Strongroom.Migration;

namespace Strongroom.AdminCli.Migration;

internal static class MigrateLocalKmsCommand
{
    private static readonly Argument<string> Seed = new("FILE") { Description = "the seed file, YAML" };

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "local-kms",
            "Create the keys and aliases of a seed file of local-kms in the KMS, with their ids.",
            "strongroom migrate local-kms seed.yaml",
            RunAsync,
            MigrateCommand.Loosen,
            Seed
        );

    private static Task RunAsync(ParseResult parsed, MigrationReport report, CancellationToken cancel)
    {
        var kms = KmsAccess.Read(Environment.GetEnvironmentVariable);
        return Migrations.FromSeedAsync(parsed.GetValue(Seed)!, kms, parsed.GetValue(MigrateCommand.Loosen), report, TimeProvider.System, cancel);
    }
}
