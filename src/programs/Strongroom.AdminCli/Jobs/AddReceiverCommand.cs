using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom audit receiver</c> lets all HSMs of a cluster send their logs to another server.</summary>
internal static class AddReceiverCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the receiver's name in metrics and findings" };

    private static readonly Option<string> To = NewOption.Required("--address", "HOST:PORT for syslog over TLS, or an https URL for OTLP", "ADDRESS");

    private static readonly Option<string?> Authority = new("--ca")
    {
        Description = "the CA of the receiver's certificate, PEM (default: those that each machine trusts)",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Calls = new("--calls") { Description = "also send the trail, which is the log of API calls" };

    public static Command Create() =>
        ExampleHelp.Group(
            "receiver",
            "Send the audit logs to other servers.",
            CommandLineOptions.Command(
                "create",
                "Let every HSM of the cluster send its audit log to a receiver, without a restart. All machines connect to it first.",
                "strongroom audit receiver create siem --address siem.example.com:6514 --ca siem-ca.crt",
                CreateAsync,
                [Name, To, Authority, Calls, .. JobCommands.Options]
            ),
            DeploymentCommand.Create(
                "list",
                "List the receivers to which this machine's HSMs send their audit logs.",
                "strongroom audit receiver list",
                List,
                Clusters.ClusterCommand.Cluster,
                CommandLineOptions.Json
            ),
            CommandLineOptions.Command(
                "delete",
                "Delete a receiver on all machines, without a restart.",
                "strongroom audit receiver delete siem",
                DeleteAsync,
                [Name, .. JobCommands.Options]
            )
        );

    private static void List(ParseResult parsed)
    {
        var receivers = ReceiverDescription.ReadAll(parsed.Layout(), parsed.FindCluster());
        Results.Print(parsed, ["receiver", "kind", "server", "calls"], receivers, receiver =>
            [receiver.Name, receiver.Kind, receiver.Server, Cell.Flag(receiver.Calls)]
        );
    }

    private static Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.CreateRun(parsed);
        return JobCommands.RunApprovedAsync(parsed, run, DeleteReceiverAsync, cancel);

        Task DeleteReceiverAsync()
        {
            ReceiverJob.Delete(run, parsed.GetValue(Name)!);
            return Task.CompletedTask;
        }
    }

    private static Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.CreateRun(parsed);
        return JobCommands.RunApprovedAsync(parsed, run, AddReceiverAsync, cancel);

        Task AddReceiverAsync() =>
            ReceiverJob.RunAsync(run, parsed.GetValue(Name)!, parsed.GetValue(To)!, parsed.GetValue(Authority), parsed.GetValue(Calls), cancel);
    }
}
