using Strongroom.Migration;
using Strongroom.Migration.Tokens;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate files</c>.</summary>
internal static class MigrateFilesCommand
{
    private static readonly Argument<string[]> Paths = new("FILE") { Description = "PEM, PKCS#12, JKS or OpenPGP files", Arity = ArgumentArity.OneOrMore };
    private static readonly Option<string?> PassphraseFile = new("--passphrase-file")
    {
        Description = "file whose first line opens encrypted files; without it, the command asks or reads a pipe",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var command = MigrateCommand.Source(
            "files",
            "Import private keys with their certificates and chains from PEM, PKCS#12, JKS and OpenPGP files.",
            "strongroom migrate files web.key web.pem signer.p12",
            (parsed, report, _) =>
                Migrations.FromFilesAsync(
                    parsed.GetValue(Paths)!,
                    path => SecretInput.Read(parsed.GetValue(PassphraseFile), $"Passphrase of {path}"),
                    new OwnToken(Environment.GetEnvironmentVariable),
                    report
                ),
            PassphraseFile
        );
        command.Add(Paths);
        return command;
    }
}
