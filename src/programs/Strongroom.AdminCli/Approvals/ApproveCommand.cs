using Strongroom.Client;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.AdminCli.Approvals;

/// <summary><c>strongroom approve</c> shows what a request or a token file is for, and signs it.</summary>
internal static class ApproveCommand
{
    private static readonly Argument<string?> TokenFile = new("FILE")
    {
        Description =
            "a token file, to which the signature is added; with --text, a new file for the signature. Without it: the requests that wait in the cluster",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<string> User = new("--as")
    {
        Description = "who signs (default: the name of the key's file, without its ending)",
        HelpName = "USER",
    };
    private static readonly Option<string> Key = NewOption.Required(
        "--key",
        "the user's private key (PEM), whose public key is registered with the cluster",
        "FILE"
    );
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
    private static readonly Option<bool> Yes = new("--yes") { Description = "sign the file without asking" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "approve",
            "Approve the requests that wait for admins, or sign a token file or a login with a second factor. Shows what the signature is for, and asks.",
            "strongroom approve --key bob.key",
            RunAsync,
            [User, Key, PassphraseFile, .. WaitingRequests.Options, Text, Yes, TokenFile]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var path = parsed.GetValue(TokenFile);
        var user = (parsed.GetValue(User) ?? Path.GetFileNameWithoutExtension(parsed.GetValue(Key)!)).ToLowerInvariant();
        if (path is not null)
        {
            if (Array.Find(WaitingRequests.Options, parsed.IsGiven) is { } clusterOption)
            {
                throw new RefusalException($"{clusterOption.Name} is for the requests in the cluster, not for a file.");
            }

            return Sign(parsed, path, user);
        }

        if (Array.Find<Option>([Text, Yes], parsed.IsGiven) is { } fileOption)
        {
            throw new RefusalException($"{fileOption.Name} needs a FILE.", "To approve a request without being asked, name it with --request.");
        }

        using var requests = new WaitingRequests(parsed, user, () => OpenKey(parsed));
        return await requests.RunAsync(parsed.GetValue(Key)!, cancel);
    }

    private static ApprovalKey OpenKey(ParseResult parsed) =>
        ApprovalKeyFile.Open(parsed.GetValue(Key)!, () => SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), $"Passphrase of {parsed.GetValue(Key)}"));

    private static int Sign(ParseResult parsed, string path, string user)
    {
        if (parsed.GetValue(Text) is { } text)
        {
            var statement = new SignedText(path, text);
            statement.Show(user);
            return SignIfConfirmed(parsed, statement.Sign, $"the signature of {user} is in {path}");
        }

        try
        {
            var request = SigningRequest.Read(path);
            request.Show(user);
            return SignIfConfirmed(parsed, key => request.Sign(user, key), $"{user} has signed {path}");
        }
        catch (InvalidDataException error)
        {
            throw new RefusalException(error.Message, inner: error);
        }
    }

    private static int SignIfConfirmed(ParseResult parsed, Action<ApprovalKey> sign, string successMessage)
    {
        if (!parsed.GetValue(Yes) && !Question.Confirm("Sign?", "Nothing was signed: there is no terminal to ask on. Add --yes to sign without being asked."))
        {
            Screen.Note("Nothing was signed.");
            return 1;
        }

        using var key = OpenKey(parsed);
        sign(key);
        Screen.Done(successMessage);
        return 0;
    }
}
