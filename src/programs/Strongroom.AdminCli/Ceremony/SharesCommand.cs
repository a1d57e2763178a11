using System.Globalization;
using Strongroom.AdminCli.Supervision;

namespace Strongroom.AdminCli.Ceremony;

/// <summary><c>strongroom ceremony shares</c> creates a set of key shares. The HSM's own program generates them, so they never pass through this one.</summary>
internal static class SharesCommand
{
    private static readonly Option<string> Out = new("--out")
    {
        Description = "new folder for the shares, share-set.json and the transcript",
        HelpName = "FOLDER",
        Required = true,
    };
    private static readonly Option<string> Holders = new("--holders")
    {
        Description =
            "names with commas. NAME gets a file to print, NAME=password a file under a password, NAME=card:FILE a file for the smart card with this public RSA key, NAME=age1… a file for that age key",
        HelpName = "LIST",
        Required = true,
    };
    private static readonly Option<int> Threshold = new("--threshold")
    {
        Description = "how many shares unseal an HSM",
        HelpName = "NUMBER",
        Required = true,
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "shares",
            "Create key shares for several people, and a transcript for them and the witnesses to sign. Any HSM can then use the set to be unsealed, or as the recovery shares of its TPM or external key.",
            "strongroom ceremony shares --out /media/vault/shares --holders ana,ben,cem,dora,eli --threshold 3",
            RunAsync,
            Out,
            Holders,
            Threshold
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = Path.GetFullPath(parsed.GetValue(Out)!);
        var threshold = parsed.GetValue(Threshold);
        string[] arguments =
        [
            "create-shares",
            "--out",
            folder,
            "--holders",
            parsed.GetValue(Holders)!,
            "--threshold",
            threshold.ToString(CultureInfo.InvariantCulture),
        ];
        if (!await new TerminalHsmCommands().RunAsync(arguments, takesPassphrase: false, cancel))
        {
            throw new RefusalException("No shares were created; the lines above say why.");
        }

        Screen.Line(
            "Give each share to its holder, and delete it from the folder. Print transcript.txt and have it signed. Keep share-set.json, which is public."
        );
        Screen.Line("Next, copy share-set.json to the first machine, and run `strongroom init` there. The holders must then enter their shares once.");
        Screen.Line("To create a cluster step by step instead, begin with:");
        Screen.Command(OwnCommand.Of("cluster create", "--root-of-trust", threshold > 1 ? "shares" : "tpm2", "--share-set", folder));
        return 0;
    }
}
