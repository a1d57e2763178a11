using Strongroom.Migration;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate vault</c>.</summary>
internal static class MigrateTransitCommand
{
    private static readonly Option<string> Mount = new("--mount")
    {
        Description = "the path of the transit engine",
        HelpName = "PATH",
        DefaultValueFactory = _ => "transit",
    };

    public static Command Create() =>
        MigrateCommand.Source(
            "vault",
            "Copy the exportable keys of Vault's transit engine into the HSM. VAULT_ADDR and VAULT_TOKEN name the server.",
            "strongroom migrate vault --mount transit",
            (parsed, report, cancel) => Migrations.FromVaultAsync(parsed.GetValue(Mount)!, Environment.GetEnvironmentVariable, report, cancel),
            Mount
        );
}
