using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom audit add-receiver</c> lets all HSMs of a cluster send their logs to another server.</summary>
internal static class AddReceiverCommand
{
    private static readonly Option<string> Name = new("--name")
    {
        Description = "the receiver's name in metrics and findings",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<string> To = new("--to")
    {
        Description = "HOST:PORT for syslog over TLS, or an https URL for OTLP",
        HelpName = "ADDRESS",
        Required = true,
    };

    private static readonly Option<string?> Authority = new("--ca")
    {
        Description = "the CA of the receiver's certificate, PEM (default: those that each machine trusts)",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Calls = new("--calls") { Description = "also send the trail, which is the log of API calls" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "add-receiver",
            "Let every HSM of the cluster send its audit log to a receiver, without a restart. All machines connect to it first.",
            "strongroom audit add-receiver --name siem --to siem.example.com:6514 --ca siem-ca.crt",
            RunAsync,
            [Name, To, Authority, Calls, .. JobCommands.Options]
        );

    private static Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.Begin(parsed);
        return JobCommands.RunApprovedAsync(
            parsed,
            run,
            () => ReceiverJob.RunAsync(run, parsed.GetValue(Name)!, parsed.GetValue(To)!, parsed.GetValue(Authority), parsed.GetValue(Calls), cancel),
            cancel
        );
    }
}
