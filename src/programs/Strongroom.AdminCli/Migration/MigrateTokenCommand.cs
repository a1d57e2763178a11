using Strongroom.Migration.Tokens;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate pkcs11</c>.</summary>
internal static class MigrateTokenCommand
{
    private static readonly Option<string> Module = NewOption.Required("--module", "the PKCS#11 module of the other token", "FILE");
    private static readonly Option<string?> Token = new("--token-label")
    {
        Description = "the other token's label, if the module has several",
        HelpName = "LABEL",
    };
    private static readonly Option<string?> PinFile = new("--pin-file")
    {
        Description = "file whose first line is the other token's PIN; without it, the command asks or reads a pipe",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> Labels = new("--label") { Description = "move only objects with this label; can be repeated", HelpName = "LABEL" };
    private static readonly Option<bool> Replace = new("--replace") { Description = "generate a new key with the same names for each key that can't be moved" };

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "pkcs11",
            "Copy keys, certificates and data from SoftHSM, AWS CloudHSM or another PKCS#11 token.",
            "strongroom migrate pkcs11 --module /usr/lib/softhsm/libsofthsm2.so --token-label old",
            (parsed, report, _) => CreateMigration(parsed).RunAsync(new OwnToken(Environment.GetEnvironmentVariable), report, Screen.Progress),
            Module,
            Token,
            PinFile,
            Labels,
            Replace,
            MigrateCommand.Reverse
        );

    internal static ModuleMigration CreateMigration(ParseResult parsed) =>
        new(parsed.GetValue(Module)!, token => SecretInput.ReadExisting(parsed.GetValue(PinFile), $"PIN of {token}"))
        {
            Token = parsed.GetValue(Token),
            Labels = parsed.GetValue(Labels) ?? [],
            Replaces = parsed.GetValue(Replace),
            IsFromStrongroom = parsed.GetValue(MigrateCommand.Reverse),
        };
}
