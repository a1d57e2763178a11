using System.Globalization;
using Strongroom.AdminCli.Supervision;

namespace Strongroom.AdminCli.Ceremony;

/// <summary><c>strongroom shares create</c> creates a set of key shares. The HSM's own program generates them, so they never pass through this one.</summary>
internal static class SharesCommand
{
    private static readonly Option<string> Out = NewOption.Required("--out", "new folder for the shares, share-set.json and the transcript", "FOLDER");
    private static readonly Option<string> Holders = NewOption.Required(
        "--holders",
        "names with commas. NAME gets a file to print, NAME=password a file under a password, NAME=card:FILE a file for the smart card with this public RSA key, NAME=age1… a file for that age key",
        "LIST"
    );
    private static readonly Option<int> Threshold = new("--threshold")
    {
        Description = "how many shares unseal an HSM",
        HelpName = "NUMBER",
        Required = true,
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "create",
            "Create key shares for several people, and a transcript for them and the witnesses to sign. Any HSM can then use the set to be unsealed, or as the recovery shares of its TPM or external key.",
            "strongroom shares create --out /media/vault/shares --holders ana,ben,cem,dora,eli --threshold 3",
            RunAsync,
            Out,
            Holders,
            Threshold
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = Path.GetFullPath(parsed.GetValue(Out)!);
        var threshold = parsed.GetValue(Threshold);
        var holders = parsed.GetValue(Holders)!;
        var thresholdText = threshold.ToString(CultureInfo.InvariantCulture);
        string[] arguments = ["create-shares", "--out", folder, "--holders", holders, "--threshold", thresholdText];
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
        Screen.Line("To give an existing cluster these shares, copy share-set.json to one of its machines, and run there:");
        Screen.Command(OwnCommand.Of("shares rotate", folder));
    }
}
