using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>Runs the <see cref="MachineListener"/> as etcd's user, which has the machine's key anyway. Without that user, it runs in this process.</summary>
/// <param name="fips">The variable that names the FIPS provider.</param>
/// <param name="output">Gets the messages of the listener's process.</param>
public sealed class LaunchedPort(Layout layout, KeyValuePair<string, string> fips, Stream output, ILoggerFactory loggers)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="MachineServer.Listen"/>
    public async Task RunAsync(IPEndPoint place, MemberFiles files, ControlAnswers answers, CancellationToken stop)
    {
        string[] arguments = [place.ToString(), files.Certificate, files.Key];
        if (EtcdUser.Find(layout) is not { } user)
        {
            await MachineListener.RunAsync(new ControlPlaneClient(layout, answers), arguments, loggers, stop);
            return;
        }

        var folders = new EtcdFolders(layout, user);
        var log = loggers.CreateLogger("machines");
        folders.ShareSockets();
        ShareCertificate();
        using var ended = new CancellationTokenSource();
        var answering = ControlPlaneSocket.ServeAsync(layout.MachinesSocket, answers, user, failed => log.MachineStep(failed.Message), ended.Token);
        if (answering.IsFaulted)
        {
            await answering; // Throws, because the socket could not be opened.
        }

        KeyValuePair<string, string>[] Variables() => [fips, LaunchedProgram.ToArgumentsVariable(arguments)];
        var unit = LauncherUnit.OfEtcd(layout);
        var running = LaunchedProgram.RunAsync(layout, unit, LauncherUnit.PortPart, Variables, output, stop);
        await LaunchedEtcd.KeepSharedAsync(ShareCertificate, Interval, running, log);
        await ended.CancelAsync();
        await Task.WhenAll(running, answering);
        if (!stop.IsCancellationRequested)
        {
            throw new RefusalException("Its process has ended. The lines above say why.");
        }

        void ShareCertificate()
        {
            folders.AllowReading(files.Certificate);
            folders.AllowReading(files.Key);
        }
    }
}
