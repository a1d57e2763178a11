using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms;
using Strongroom.ServiceHost.Control;
using Strongroom.ServiceHost.KmsHosting;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost;

/// <summary>Runs the <see cref="ControlService"/> (needs all of DIR) and the <see cref="NetworkServers"/>.</summary>
/// <remarks>Servers with a user of their own run in a second process. Both processes end together.</remarks>
public static class ServersProcess
{
    /// <summary>Runs the control plane and the servers in this process.</summary>
    public static Task RunAsync(Layout layout, ILoggerFactory loggers, TimeProvider time, CancellationToken stop) =>
        RunServersAsync(layout, new ControlAnswers(), loggers, time, stop);

    /// <summary>Runs the control plane. A launcher starts the servers under their own Unix user.</summary>
    /// <param name="output">Gets the servers' messages.</param>
    public static async Task RunControlPlaneAsync(Layout layout, uint user, Stream output, ILoggerFactory loggers, TimeProvider time, CancellationToken stop)
    {
        var folders = new ServersFolders(layout, user, new ConsoleFiles(layout).CertificateFiles);
        folders.Prepare();
        using var service = new ControlService(layout, new(), loggers, time) { Shared = folders, Output = output };
        await service.RunAsync(
            (verb, cancel) => SupervisorSocket.AskAsync(layout.ServersSocket, verb, cancel),
            () => LaunchedProgram.RunAsync(layout, isConsole: false, ServersFips.Passed, output, stop),
            stop
        );
    }

    /// <summary>Runs only the servers. The control plane runs in another process.</summary>
    public static Task RunLaunchedAsync(Layout layout, ILoggerFactory loggers, TimeProvider time, CancellationToken stop) =>
        RunServersAsync(layout, answers: null, loggers, time, stop);

    private static async Task RunServersAsync(Layout layout, ControlAnswers? answers, ILoggerFactory loggers, TimeProvider time, CancellationToken stop)
    {
        var control = new ControlPlaneClient(layout, answers);
        using var kms = new KmsServer(new KmsConfiguration(layout, control).ReadAsync, loggers.CreateLogger("kms"), time)
        {
            Records = new EndpointFiles(layout).Records,
        };
        using var servers = new NetworkServers(layout, kms, control, development: null, loggers, time);
        await (answers is null ? servers.RunAsync(stop) : RunBothAsync(layout, answers, servers, loggers, time, stop));
    }

    /// <param name="answers">An empty table that the control plane fills. The servers' client must use it.</param>
    internal static async Task RunBothAsync(
        Layout layout,
        ControlAnswers answers,
        NetworkServers servers,
        ILoggerFactory loggers,
        TimeProvider time,
        CancellationToken stop
    )
    {
        using var service = new ControlService(layout, answers, loggers, time);
        await service.RunAsync(async (verb, cancel) => await servers.AnswerAsync(verb, cancel), () => servers.RunAsync(stop), stop);
    }
}
