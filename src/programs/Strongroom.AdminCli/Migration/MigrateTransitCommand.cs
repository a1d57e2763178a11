using Strongroom.Migration;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate vault</c>.</summary>
internal static class MigrateTransitCommand
{
    private static readonly Option<string> Mount = NewOption.WithDefault("--mount", "the path of the transit engine", "PATH", "transit");

    public static Command Create() =>
        MigrateCommand.Source(
            "vault",
            "Copy the exportable keys of Vault's transit engine into the HSM. VAULT_ADDR and VAULT_TOKEN name the server.",
            "strongroom migrate vault --mount transit",
            (parsed, report, cancel) => Migrations.FromVaultAsync(parsed.GetValue(Mount)!, Environment.GetEnvironmentVariable, report, cancel),
            Mount
        );
}
