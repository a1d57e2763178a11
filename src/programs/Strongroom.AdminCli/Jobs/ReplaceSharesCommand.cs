using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom shares replace</c> gives all HSMs of a cluster another set of shares.</summary>
internal static class ReplaceSharesCommand
{
    private static readonly Option<string> Set = new("--share-set")
    {
        Description = "share-set.json from `strongroom ceremony shares`, or its folder",
        HelpName = "FOLDER",
        Required = true,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("shares", "Replace the shares that unseal the HSMs.")
            {
                CommandLineOptions.Command(
                    "replace",
                    "Give every HSM of the cluster a new set of shares, while they serve. After the admins have approved it, the holders of the present and of the new set each enter their share once, on this machine.",
                    "strongroom shares replace --share-set /media/vault/new-shares",
                    RunAsync,
                    [Set, .. JobCommands.Options]
                ),
            },
            "strongroom shares replace --share-set /media/vault/new-shares"
        );

    private static Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.Begin(parsed);
        return JobCommands.RunApprovedAsync(parsed, run, () => SharesJob.RunAsync(run, Path.GetFullPath(parsed.GetValue(Set)!), cancel), cancel);
    }
}
