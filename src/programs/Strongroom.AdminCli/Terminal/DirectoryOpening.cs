using System.CommandLine.Parsing;
using Strongroom.Deployment.Migrations;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Runs the <see cref="DirectoryMigrations"/> before a command that has --dir.</summary>
internal static class DirectoryOpening
{
    // These must work while a version that is too old still runs, and while a migration fails.
    private static readonly string[] LeaveFilesAlone = ["stop", "status", "doctor", "ready", "logs", "unseal"];

    public static async Task MigrateAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (!Migrates(parsed))
        {
            return;
        }

        try
        {
            await DirectoryMigrations.RunAsync(parsed.Layout(), cancel);
        }
        catch (RefusalException) when (CalledCommand.NameOf(parsed.CommandResult) == "supervise")
        {
            // The HSMs need none of these files. `serve` tries again, and the status shows its refusal.
        }
    }

    internal static bool Migrates(ParseResult parsed)
    {
        var called = parsed.CommandResult;
        var isHelp = parsed.Action != called.Command.Action;
        if (isHelp || !called.Command.Options.Contains(CommandLineOptions.Directory))
        {
            return false;
        }

        return CalledCommand.NameOf(called) switch
        {
            "upgrade" => !Has("--check"),
            "serve" => !Has("--part"), // The parts run as users who can't write DIR.
            var name => !LeaveFilesAlone.Contains(name),
        };

        bool Has(string option) => called.Children.Any(child => child is OptionResult { Implicit: false } given && given.Option.Name == option);
    }
}
