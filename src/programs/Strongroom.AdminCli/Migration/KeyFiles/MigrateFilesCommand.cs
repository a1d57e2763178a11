using System.CommandLine;
using Strongroom.AdminCli.Migration.Tokens;

namespace Strongroom.AdminCli.Migration.KeyFiles;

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
            async (parsed, report, _) =>
            {
                using var contents = new FileContents(parsed.GetValue(PassphraseFile), report);
                foreach (var path in parsed.GetValue(Paths)!)
                {
                    contents.Read(path);
                }

                await OwnToken.UseAsync(token =>
                {
                    new FileMigration(token, report).Run(contents);
                    return Task.CompletedTask;
                });
            },
            PassphraseFile
        );
        command.Add(Paths);
        return command;
    }
}
