using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom shares rotate</c> gives all HSMs of a cluster another set of shares.</summary>
internal static class RotateSharesCommand
{
    private static readonly Argument<string> Set = new("FOLDER") { Description = "share-set.json from `strongroom shares create`, or its folder" };

    public static Command Create() =>
        ExampleHelp.Group(
            "shares",
            "Create and rotate the shares that unseal the HSMs.",
            "strongroom shares rotate /media/vault/new-shares",
            Ceremony.SharesCommand.Create(),
            CommandLineOptions.Command(
                "rotate",
                "Give every HSM of the cluster a new set of shares, while they serve. After the admins have approved it, the holders of the present and of the new set each enter their share once, on this machine.",
                "strongroom shares rotate /media/vault/new-shares",
                RunAsync,
                [Set, .. JobCommands.Options]
            )
        );

    private static Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.CreateRun(parsed);
        return JobCommands.RunApprovedAsync(parsed, run, () => SharesJob.RunAsync(run, Path.GetFullPath(parsed.GetValue(Set)!), cancel), cancel);
    }
}
