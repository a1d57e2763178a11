using System.Runtime.InteropServices;
using Strongroom.ServiceHost;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom serve</c> runs <see cref="ServersProcess"/> until it receives a signal. The supervisor starts it.</summary>
internal static class ServeCommand
{
    public static Command Create()
    {
        var serve = CommandLineOptions.Command(
            "serve",
            "Run the servers for AWS, Vault and KMIP clients. The supervisor starts this.",
            "strongroom serve --dir .strongroom",
            RunAsync,
            CommandLineOptions.Directory
        );
        serve.Hidden = true;
        return serve;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        using var loggers = ProcessLog.Create();
        await ServersProcess.RunAsync(parsed.Layout(), loggers, TimeProvider.System, stop.Token);
        return 0;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }
}
