using System.Runtime.InteropServices;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.ServiceHost;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom serve</c> runs <see cref="ServersProcess"/> until it receives a signal. The supervisor starts it.</summary>
internal static class ServeCommand
{
    private static readonly Option<string?> Part = new Option<string?>("--part")
    {
        Description = "Run only this part. The units of the servers and of etcd run the launchers, which start the other parts as their users.",
    }.AcceptOnlyFromAmong("launcher", "servers", "console", "etcd-launcher", LauncherUnit.EtcdPart, LauncherUnit.PortPart);

    private static readonly Argument<string[]> PartArguments = new("arguments")
    {
        Description = "The arguments of the part.",
        Arity = ArgumentArity.ZeroOrMore,
        Hidden = true,
    };

    public static Command Create()
    {
        var serve = DeploymentCommand.Create(
            "serve",
            "Run the servers for AWS, Vault and KMIP clients. The supervisor starts this.",
            "strongroom serve --dir .strongroom",
            RunAsync,
            [Part, PartArguments]
        );
        serve.Hidden = true;
        return serve;
    }

    /// <summary>Returns the id of the servers' Unix user, or null if they run as DIR's owner.</summary>
    public static uint? FindServersUser(Layout layout) => ServersUser.Find(layout, Environment.GetEnvironmentVariable(ServersUser.Variable));

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = TerminalSession.CancelOn(PosixSignal.SIGTERM, stop);
        using var interrupt = TerminalSession.CancelOn(PosixSignal.SIGINT, stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        using var loggers = ProcessLog.Create(new Systemd(Environment.GetEnvironmentVariable).PrintsToJournal);
        var layout = parsed.Layout();
        var time = TimeProvider.System;
        var part = parsed.GetValue(Part);
        var arguments = parsed.GetValue(PartArguments) ?? [];
        if (part == LauncherUnit.EtcdPart)
        {
            return await LaunchedEtcd.RunAsync(layout, arguments, Console.OpenStandardOutput(), loggers.CreateLogger("etcd"), stop.Token) ? 0 : 1;
        }

        if (arguments is [var unknown, ..] && part != LauncherUnit.PortPart)
        {
            throw new RefusalException($"Unknown argument '{unknown}'.", "strongroom serve --help");
        }

        // Only the main process (without --part) reads the FIPS choice from DIR. It passes the choice to the parts.
        if (part is null)
        {
            ServersFips.Follow(layout, restart: stop.Cancel, stop.Token);
        }
        else
        {
            ServersFips.ApplyPassed();
        }

        var running = part switch
        {
            "etcd-launcher" => new Launcher(layout, LauncherUnit.OfEtcd(layout), loggers.CreateLogger("launcher")).RunAsync(stop.Token),
            LauncherUnit.PortPart => MachineListener.RunAsync(layout, arguments, loggers, stop.Token),
            "launcher" => new Launcher(layout, LauncherUnit.OfServers(layout), loggers.CreateLogger("launcher")).RunAsync(stop.Token),
            "servers" => ServersProcess.RunLaunchedAsync(layout, loggers, time, stop.Token),
            "console" => new ConsoleServer(layout, loggers, time).RunAsync(stop.Token),
            _ when FindServersUser(layout) is { } user => ServersProcess.RunControlPlaneAsync(
                layout,
                user,
                Console.OpenStandardOutput(),
                loggers,
                time,
                stop.Token
            ),
            _ => ServersProcess.RunAsync(layout, loggers, time, stop.Token),
        };
        await running;

        // Ending without a request to stop is a failure. The program that ended has already logged the cause.
        return stop.IsCancellationRequested ? 0 : 1;
    }
}
