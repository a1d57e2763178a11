using Strongroom.Migration;
using Strongroom.Migration.Tokens;

namespace Strongroom.AdminCli.Migration;

internal static class MigrateFilesCommand
{
    private static readonly Argument<string[]> Paths = new("FILE") { Description = "files with keys or certificates", Arity = ArgumentArity.OneOrMore };
    private static readonly Option<string?> PassphraseFile = new("--passphrase-file")
    {
        Description = "file whose first line opens encrypted files; without it, the command asks or reads a pipe",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Label = new("--label") { Description = "the label, if the files contain one private key", HelpName = "LABEL" };
    private static readonly Option<string?> Prefix = new("--label-prefix") { Description = "text to put before every label", HelpName = "TEXT" };
    private static readonly Option<bool> Extractable = new("--extractable") { Description = "let the crypto user export the private keys from the HSM" };
    private static readonly Option<bool> NotExtractable = new("--not-extractable") { Description = "never let the private keys leave the HSM (the default)" };

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "files",
            "Import private keys with their certificates and chains from PEM, DER, PKCS#12, Java, SSH and OpenPGP files.",
            "strongroom migrate files web.key web.pem signer.p12",
            (parsed, report, _) =>
                Migrations.FromFilesAsync(
                    parsed.GetValue(Paths)!,
                    ReadOptions(parsed),
                    path => SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), $"Passphrase of {path}"),
                    new OwnToken(Environment.GetEnvironmentVariable),
                    report
                ),
            PassphraseFile,
            Label,
            Prefix,
            Extractable,
            NotExtractable,
            Paths
        );

    private static FileImportOptions ReadOptions(ParseResult parsed) =>
        parsed.GetValue(Extractable) && parsed.GetValue(NotExtractable)
            ? throw new RefusalException($"{Extractable.Name} and {NotExtractable.Name} contradict each other.", "Give only one of them.")
            : new(parsed.GetValue(Label), parsed.GetValue(Prefix) ?? "", ForbidsExport: !parsed.GetValue(Extractable));
}
