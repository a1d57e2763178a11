using Strongroom.Migration;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate vault</c>.</summary>
internal static class MigrateTransitCommand
{
    private static readonly Option<string> Mount = NewOption.WithDefault("--mount", "the path of the transit engine", "PATH", "transit");

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "vault",
            "Copy the exportable keys of Vault's transit engine into the HSM. VAULT_ADDR and VAULT_TOKEN name the server.",
            "strongroom migrate vault --mount transit",
            RunAsync,
            Mount
        );

    // A signal must not end the process at once, because the migration has to delete its temporary key in Vault.
    private static async Task RunAsync(ParseResult parsed, MigrationReport report, CancellationToken cancel)
    {
        using var stop = new StopSignals(cancel);
        try
        {
            var mount = parsed.GetValue(Mount)!;
            await Migrations.FromVaultAsync(mount, Environment.GetEnvironmentVariable, report, stop.Token);
        }
        catch (OperationCanceledException cause) when (stop.Token.IsCancellationRequested)
        {
            throw new RefusalException("The migration was interrupted.", "Repeat the command.", cause);
        }
    }
}
