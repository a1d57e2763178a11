using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Logs;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>
/// Runs every HSM of a DIR, the etcd of each cluster that has its own, and the servers for other clients. It runs until it is told to stop, or until DIR is
/// removed. The supervisor itself serves no clients and opens no database. If it is killed, the other processes continue, and the next supervisor takes them
/// over.
/// </summary>
/// <param name="beside">Other work that runs until the supervisor stops; null if there is none.</param>
public sealed class Supervisor(Layout layout, TimeProvider time, ILogger log, Func<CancellationToken, Task>? beside = null)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ServersEndWithin = TimeSpan.FromSeconds(5);

    // Protects the set of children, which requests on the socket and the start can change. The children themselves can be read without this lock.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Child> _children = [];

    private readonly ChildLog _ownLog = new(layout.SupervisorLog);

    // The clusters with several HSMs. The array is replaced as a whole.
    private volatile ClusterId[] _sharedClusters = [];

    // Why strongroom.json could not be applied; null if it could. Written under _lock.
    private volatile string? _reloadFailure;

    private volatile string _stopCause = "its program ends";
    private volatile bool _isRenewalAsked;

    // Null without a service. It is set once, before the first child starts.
    private ChildUnits? _childUnits;

    /// <summary>For <c>strongroom dev</c>, which runs the servers in this process. Its HSMs end with this process.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>Returns <see cref="ChildReport.PassphraseFault"/> for a child's name.</summary>
    public Func<string, string?> FindPassphraseFault { get; init; } = _ => null;

    /// <summary>The systemd service whose main process this is. Null if there is none.</summary>
    public OwnUnit? Unit { get; init; }

    /// <summary>Whether an earlier supervisor has run in this process.</summary>
    public bool IsRenewed { get; init; }

    /// <summary>Whether it has ended after <see cref="SupervisorVerb.Renew"/>. The caller must then run the installed program.</summary>
    public bool MustRenew { get; private set; }

    /// <summary>Supervises until a signal arrives. Returns false if another supervisor already runs for this DIR.</summary>
    public async Task<bool> RunAsync()
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        return await RunUntilAsync(stop.Token);

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            _stopCause = context.Signal.ToString();
            stop.Cancel();
        }
    }

    /// <summary>Runs until cancelled. The socket listens as soon as this method has returned a task.</summary>
    /// <returns>False if another supervisor runs.</returns>
    public async Task<bool> RunUntilAsync(CancellationToken cancellation)
    {
        using var pidFile = PidFile.TryTake(layout, time, IsServedByAnother);
        if (pidFile is null)
        {
            log.AnotherSupervisor(layout.Root);
            return false;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var stopHsms = new CancellationTokenSource();
        using var stopEtcd = new CancellationTokenSource();
        var stops = new StopTokens(stop.Token, stopHsms.Token, stopEtcd.Token);

        log.SupervisorStarted(Environment.ProcessId, layout.Root);
        TryFollowFolderMove();
        _childUnits = Unit is null ? null : new(layout, Unit);
        Reload(stops);
        using var socket = new SupervisorSocket(layout.SupervisorSocket, (verb, _) => Task.FromResult(Answer(verb, stops)), log);
        var serving = socket.ServeAsync(stop.Token);
        var sideWork = beside is null ? Task.CompletedTask : Task.Run(() => beside(stop.Token), CancellationToken.None);
        int[] ListPids() => [.. ListChildren().Select(child => child.Process.Report.Pid)];
        var monitor = new StalledWriterMonitor(layout, time, log);
        var monitoring = monitor.RunAsync(() => _sharedClusters, ListPids, stop.Token);
        await Background.RepeatAfterPauseAsync(Interval, time, MaintainAsync, stop.Token);
        log.SupervisorStops(_stopCause);

        // The servers need an HSM to finish their calls, and to sign the end of the trail.
        var servers = Task.WhenAll(ListChildren().Where(child => child.Process.Report.Name == ServersProgram.Name).Select(child => child.Run));
        await servers.WaitAsync(ServersEndWithin, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_isRenewalAsked && !cancellation.IsCancellationRequested)
        {
            await Task.WhenAll(servers, serving, sideWork);
            MustRenew = !cancellation.IsCancellationRequested; // A stop may have been requested during that wait.
            if (MustRenew)
            {
                return true; // The HSMs and etcd keep running, and the renewed supervisor takes them over.
            }
        }

        await stopHsms.CancelAsync();
        await Task.WhenAll([serving, monitoring, sideWork, .. ListChildren().Where(child => !child.IsEtcd).Select(child => child.Run)]);

        // HSMs write until they end, so their etcd must end after them.
        await stopEtcd.CancelAsync();
        await Task.WhenAll(ListChildren().Select(child => child.Run));
        return true;

        async Task MaintainAsync(CancellationToken cancel)
        {
            var isRemoved = !pidFile.IsInPlace();
            if (isRemoved || _isRenewalAsked)
            {
                _stopCause = isRemoved ? $"{layout.Root} was removed" : "it restarts into the installed program";
                await stop.CancelAsync();
                return;
            }

            _ownLog.Rotate();
            foreach (var child in ListChildren())
            {
                child.Process.RotateLog();
            }

            if (_reloadFailure is not null)
            {
                Reload(stops);
            }
        }
    }

    private void TryFollowFolderMove()
    {
        try
        {
            new FolderMove(layout).CorrectPaths();
        }
        catch (Exception error)
        {
            // Whatever is wrong with a file, the programs that don't need it must start.
            log.MoveNotFollowed(error.Message);
        }
    }

    private bool IsServedByAnother()
    {
        using var other = ProcessHandle.FindListeningOn(layout.SupervisorSocket);
        return other is not null;
    }

    private Child[] ListChildren()
    {
        lock (_lock)
        {
            return [.. _children.Values];
        }
    }

    private ChildReport[] Answer(SupervisorVerb verb, StopTokens stops)
    {
        _isRenewalAsked |= verb == SupervisorVerb.Renew && !IsEmbedded;
        if (verb == SupervisorVerb.Reload)
        {
            Reload(stops);
        }

        ChildReport[] reports = [.. ListChildren().Select(child => Complete(child.Process.Report))];
        return _childUnits?.Complete(reports) ?? reports;

        ChildReport Complete(ChildReport report) => report with { PassphraseFault = FindPassphraseFault(report.Name) };
    }

    // Starts the programs that strongroom.json requires and that do not run yet. Stops those that it no longer requires.
    private void Reload(StopTokens stops)
    {
        lock (_lock)
        {
            try
            {
                StartAndStopChildren(DeploymentFile.Read(layout), stops);
                _reloadFailure = null;
            }
            catch (Exception error)
            {
                // Whatever is wrong with the file, running programs continue.
                if (_reloadFailure != error.Message)
                {
                    log.ReloadFailed(error.Message);
                }

                _reloadFailure = error.Message;
            }
        }
    }

    // Call this under _lock. Everything that can fail is done first, so that an invalid file changes nothing.
    private void StartAndStopChildren(DeploymentRecord record, StopTokens stops)
    {
        if (!IsEmbedded)
        {
            DevelopmentMode.RequireOff(layout);
        }

        var withSeveralHsms = record.Hsms.GroupBy(hsm => hsm.Cluster).Where(cluster => cluster.Count() > 1);
        ClusterId[] sharedClusters = [.. withSeveralHsms.Select(cluster => ClusterId.Parse(cluster.Key))];
        ChildProgram[] etcdPrograms = [.. OwnEtcd.Of(layout, record).SelectMany(own => own.Programs()), .. MemberProgram.ListWanted(layout, record)];
        var pausedClusters = record.Clusters.Where(cluster => cluster.Member?.Transfer is not null).Select(cluster => cluster.Cluster).ToArray();
        ChildProgram[] servers = !IsEmbedded && pausedClusters is [] ? [ServersProgram.Program(layout)] : [];
        ChildProgram[] programs =
        [
            .. etcdPrograms,
            .. record.Hsms.Where(hsm => !pausedClusters.Contains(hsm.Cluster)).Select(hsm => HsmLauncher.Program(layout, hsm.Id, endsWithParent: IsEmbedded)),
            .. servers,
            .. ConsoleProgram.ListIfEnabled(layout),
        ];
        var wantedNames = programs.Select(program => program.Name).ToHashSet();
        _sharedClusters = sharedClusters;
        foreach (var program in programs.Where(program => !_children.ContainsKey(program.Name)))
        {
            var isEtcd = etcdPrograms.Contains(program);
            var units = program.IsReplaceable ? null : _childUnits; // A replaceable program always has its supervisor's settings.
            var process = new SupervisedProcess(isEtcd ? EtcdUser.WithRightUser(layout, program) : program, time, log)
            {
                MayBeInherited = IsRenewed,
                NoteProcess = running => units?.Note(program.Name, running.Pid, running.IsTakenOver),
            };
            var stop = CancellationTokenSource.CreateLinkedTokenSource(isEtcd ? stops.Etcd : stops.TokenFor(program));
            var run = Task.Run(() => PrintedLogs.CopyWhileAsync(program.Name, program.LogFile, () => process.RunAsync(stop.Token)), CancellationToken.None);
            _children.Add(program.Name, new Child(process, run, stop, isEtcd));
        }

        // Stop the children that are no longer wanted. A later call removes them, once they have ended.
        foreach (var (name, child) in _children.Where(child => !wantedNames.Contains(child.Key)).ToArray())
        {
            if (!child.Run.IsCompleted)
            {
                child.Stop.Cancel();
                continue;
            }

            child.Stop.Dispose();
            _children.Remove(name);
        }
    }

    private sealed record Child(SupervisedProcess Process, Task Run, CancellationTokenSource Stop, bool IsEtcd);

    // When the programs must end, in this order.
    private sealed record StopTokens(CancellationToken Servers, CancellationToken Hsms, CancellationToken Etcd)
    {
        public CancellationToken TokenFor(ChildProgram program) => program.Name is ServersProgram.Name or ConsoleProgram.Name ? Servers : Hsms;
    }
}
