using Strongroom.Client;
using Strongroom.Deployment.Users;

namespace Strongroom.AdminCli.Approvals;

/// <summary>
/// <c>strongroom approve</c> shows what a token file is for, and signs it with the user's private key. It needs neither a deployment nor a network.
/// </summary>
internal static class ApproveCommand
{
    private static readonly Argument<string> TokenFile = new("FILE")
    {
        Description = "the token file, to which the signature is added; with --text, a new file for the signature",
    };
    private static readonly Option<string> User = new("--as")
    {
        Description = "who signs",
        HelpName = "USER",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "the user's private key (PEM), whose public key is registered with the cluster",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> PassphraseFile = new("--key-passphrase-file")
    {
        Description = "file whose first line is the key's passphrase (default: ask, or read standard input)",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Text = new("--text")
    {
        Description = "sign this text instead of a token file; commands with --as-signature-file print it",
        HelpName = "TEXT",
    };
    private static readonly Option<bool> Yes = new("--yes") { Description = "sign without asking" };

    public static Command Create()
    {
        var command = CommandLineOptions.Command(
            "approve",
            "Approve an operation that needs several admins, or sign a login with a second factor. Shows what the signature is for, and asks.",
            "strongroom approve approval.token --as bob --key bob.key",
            (parsed, _) => Task.FromResult(Run(parsed)),
            User,
            Key,
            PassphraseFile,
            Text,
            Yes
        );
        command.Add(TokenFile);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        var (path, user) = (parsed.GetValue(TokenFile)!, parsed.GetValue(User)!.ToLowerInvariant());
        if (parsed.GetValue(Text) is { } text)
        {
            var statement = new SignedText(path, text);
            statement.Show(user);
            return SignIfConfirmed(parsed, statement.Sign, $"the signature of {user} is in {path}");
        }

        try
        {
            var shown = SigningRequest.Read(path);
            shown.Show(user);
            return SignIfConfirmed(parsed, key => shown.Sign(user, key), $"{user} has signed {path}");
        }
        catch (InvalidDataException error)
        {
            throw new RefusalException(error.Message, inner: error);
        }
    }

    private static int SignIfConfirmed(ParseResult parsed, Action<ApprovalKey> sign, string done)
    {
        if (!parsed.GetValue(Yes) && !Question.Confirm("Sign?", "Nothing was signed: there is no terminal to ask on. Add --yes to sign without being asked."))
        {
            Screen.Note("Nothing was signed.");
            return 1;
        }

        var keyFile = parsed.GetValue(Key)!;
        using var key = ApprovalKeyFile.Open(keyFile, () => SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), $"Passphrase of {keyFile}"));
        sign(key);
        Screen.Done(done);
        return 0;
    }
}
