using System.Runtime.InteropServices;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.ServiceHost;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom serve</c> runs <see cref="ServersProcess"/> until it receives a signal. The supervisor starts it.</summary>
internal static class ServeCommand
{
    private static readonly Option<string?> Part = new Option<string?>("--part")
    {
        Description = "Run only this part, as the servers' own user. Their unit runs the launcher, which starts the other two.",
    }.AcceptOnlyFromAmong("launcher", "servers", "console");

    public static Command Create()
    {
        var serve = CommandLineOptions.Command(
            "serve",
            "Run the servers for AWS, Vault and KMIP clients. The supervisor starts this.",
            "strongroom serve --dir .strongroom",
            RunAsync,
            CommandLineOptions.Directory,
            Part
        );
        serve.Hidden = true;
        return serve;
    }

    /// <summary>Returns null if the servers run as DIR's owner.</summary>
    public static uint? FindServersUser(Layout layout) => ServersUser.Find(layout, Environment.GetEnvironmentVariable(ServersUser.Variable));

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        using var loggers = ProcessLog.Create();
        var (layout, time) = (parsed.Layout(), TimeProvider.System);
        if (parsed.GetValue(Part) is null)
        {
            ServersFips.Follow(layout, stop.Cancel, stop.Token);
        }
        else
        {
            ServersFips.ApplyPassed();
        }

        await (
            parsed.GetValue(Part) switch
            {
                "launcher" => new ServersLauncher(layout, loggers.CreateLogger("launcher")).RunAsync(stop.Token),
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
            }
        );

        // If a launched program has ended by itself, its own last line says why.
        return stop.IsCancellationRequested ? 0 : 1;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }
}
