using System.CommandLine;
using System.Security.Cryptography;
using Strongroom.AdminCli.Migration.Pkcs11;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment.Reporting;
using Strongroom.Files;

namespace Strongroom.AdminCli.Migration.Tokens;

/// <summary><c>strongroom migrate pkcs11</c>.</summary>
internal static class MigrateTokenCommand
{
    private static readonly Option<string> Module = new("--module")
    {
        Description = "the PKCS#11 module of the other token",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> Token = new("--token") { Description = "the other token's label, if the module has several", HelpName = "LABEL" };
    private static readonly Option<string?> PinFile = new("--pin-file")
    {
        Description = "file whose first line is the other token's PIN; without it, the command asks or reads a pipe",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> Labels = new("--label") { Description = "move only objects with this label; can be repeated", HelpName = "LABEL" };
    private static readonly Option<bool> Replace = new("--replace") { Description = "generate a new key with the same names for each key that can't be moved" };

    public static Command Create() =>
        MigrateCommand.Source(
            "pkcs11",
            "Copy keys, certificates and data from SoftHSM, AWS CloudHSM or another PKCS#11 token.",
            "strongroom migrate pkcs11 --module /usr/lib/softhsm/libsofthsm2.so --token old",
            (parsed, report, _) =>
                OwnToken.UseAsync(own =>
                {
                    Run(parsed, report, own);
                    return Task.CompletedTask;
                }),
            Module,
            Token,
            PinFile,
            Labels,
            Replace,
            MigrateCommand.Out
        );

    private static void Run(ParseResult parsed, MigrationReport report, Pkcs11Token own)
    {
        var module = parsed.GetValue(Module)!;
        using var other = Pkcs11Token.Open(File.Exists(module) ? Path.GetFullPath(module) : module, parsed.GetValue(Token));

        // The token compares the PIN with the bytes that its owner once typed, so it must not be converted to another Unicode form.
        var forms = SecretInput.ReadExisting(parsed.GetValue(PinFile), $"PIN of {other.Label}");
        try
        {
            other.LogIn(forms.Last(form => TypedText.Normalize(form).SequenceEqual(forms[0])));
        }
        finally
        {
            Array.ForEach(forms, form => CryptographicOperations.ZeroMemory(form));
        }

        var isOut = parsed.GetValue(MigrateCommand.Out);
        var (source, target) = isOut ? (own, other) : (other, own);
        new TokenMigration(source, target, report, parsed.GetValue(Replace)).Run(parsed.GetValue(Labels) ?? []);
        Screen.Note(
            $"""
            When you switch, change these settings of your applications:
              module  {(isOut ? OwnToken.Module : module)} -> {(isOut ? module : OwnToken.Module)}
              token   {source.Label} -> {target.Label}, also after "token=" in PKCS#11 URIs
              PIN     {(isOut ? $"the PIN of {other.Label}" : "user:password of the crypto user")}
            """
        );
    }
}
