using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Usage.Metering;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.Evidence;
using Strongroom.Files;
using Strongroom.ServiceHost.ConsoleApis;
using Strongroom.ServiceHost.Monitoring;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.Control;

/// <summary>The control plane: the background work that needs all of DIR, and the answers to <see cref="ControlRequests"/>. It runs as DIR's owner.</summary>
/// <param name="answers">Empty. This class fills them.</param>
internal sealed class ControlService(Layout layout, ControlAnswers answers, ILoggerFactory loggers, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private readonly ILogger _log = loggers.CreateLogger("servers");
    private readonly WatchedLoops _loops = new(loggers.CreateLogger("servers"), TimeProvider.System);
    private readonly ClusterApi _api = new(layout, loggers.CreateLogger("cloudhsm"), time);
    private readonly TrailDelivery _trail = new(layout, loggers.CreateLogger("trail"), time);
    private readonly HealthWatch _health = new(
        layout,
        DeploymentHealth.ReaderOf(layout, time),
        new(layout, loggers.CreateLogger("machines")),
        loggers.CreateLogger("health")
    );
    private readonly ConsoleLimit _console = new(TimeProvider.System);

    /// <summary>Sends a request to the servers. Returns null if they don't answer.</summary>
    public delegate Task<ChildReport[]?> AskServers(SupervisorVerb verb, CancellationToken cancel);

    /// <summary>Null if the servers run as the owner.</summary>
    public ServersFolders? Shared { get; init; }

    /// <summary>Gets the messages of launched programs.</summary>
    public Stream Output { get; init; } = Stream.Null;

    /// <summary>Runs until the servers have ended.</summary>
    /// <param name="runServers">Must end after <paramref name="stop"/> is cancelled.</param>
    public async Task RunAsync(AskServers askServers, Func<Task> runServers, CancellationToken stop)
    {
        using var member = new EtcdMemberKeeper(layout, loggers.CreateLogger("machines"));
        var port = new LaunchedPort(layout, ServersFips.Passed, Output, loggers);
        var machines = new MachineServer(layout, member, port.RunAsync, cancel => askServers(SupervisorVerb.Report, cancel), _health.Diagnose, loggers, time)
        {
            ReadSpeed = () => _health.Speed.Speed,
        };
        using var forks = new ForkService(layout, loggers.CreateLogger("forks"));
        answers.Add(ControlRequests.ListOutdatedMachines, (_, cancel) => OutdatedMachines.ListAsync(layout, cancel));
        answers.Add(ControlRequests.ListKmsHeads, (_, cancel) => forks.ListKmsHeadsAsync(cancel));
        answers.Add(ControlRequests.ListForkedHsms, (_, _) => Task.FromResult(forks.ListForkedHsms()));
        using var gate = Shared is null ? null : new KmsGate(layout, Shared.User);
        AddAnswers(machines, gate);
        using var serversEnded = new CancellationTokenSource();
        using var stopLoops = CancellationTokenSource.CreateLinkedTokenSource(stop, serversEnded.Token);
        Action<Exception> logRefusal = failed => _log.RequestRefused(failed.Message);
        var answering = ControlPlaneSocket.ServeAsync(layout.ControlPlaneSocket, answers, Shared?.User, logRefusal, serversEnded.Token);
        await ThrowIfFailed(answering);
        var gating = gate?.ServeAsync(logRefusal, serversEnded.Token) ?? Task.CompletedTask;
        await ThrowIfFailed(gating);
        var servers = runServers();
        var working = _loops.RunAsync(
            stopLoops.Token,
            [
                .. _trail.Loops,
                .. forks.Loops,
                ("the CloudHSM API", _api.RunAsync),
                ("sharing files", cancel => Background.RepeatAfterPauseAsync(Interval, TimeProvider.System, step => Task.Run(ShareFiles, step), cancel)),
                ("taking back files", cancel =>
                    Background.RepeatAfterPauseAsync(60 * Interval, TimeProvider.System, step => Task.Run(() => Shared?.DeleteUnusedCopies(), step), cancel)
                ),
                ("following the records", new RecordFollower(layout, time, _log).RunAsync),
                ("sharing settings", new SettingFollower(layout, askServers, _log).RunAsync),
                ("keeping the member of etcd", member.RunAsync),
                .. _health.Loops,
                ("answering other machines", machines.RunAsync),
                ("ending replaced access keys", new ReplacedKeys(layout, time).RunAsync),
                ("measuring use", new UsageMeter(layout, time, loggers.CreateLogger("usage")).RunAsync),
                ("running jobs", new JobService(layout, loggers.CreateLogger("jobs")).RunAsync),
                ("following the cluster's CA", new AuthorityFollower(layout).RunAsync),
                ("following the HSMs' addresses", cancel => new HsmAddresses(layout).RunAsync(loggers.CreateLogger("addresses"), cancel)),
            ]
        );
        try
        {
            await servers;
        }
        finally
        {
            _trail.MarkEnded();
            await serversEnded.CancelAsync();
            await Task.WhenAll(working, answering, gating);
        }
    }

    public void Dispose()
    {
        _api.Dispose();
        _health.Dispose();
    }

    private static Task ThrowIfFailed(Task running) => running.IsFaulted ? running : Task.CompletedTask;

    private void AddAnswers(MachineServer machines, KmsGate? gate)
    {
        var console = new ConsoleFiles(layout);
        var endpoint = new EndpointFiles(layout);
        var activity = new ActivityOperations(layout, console, time);
        new ClusterAnswers(layout, time, gate).AddTo(answers);
        _trail.AddTo(answers);
        _api.AddTo(answers);
        answers.AddAction(ControlRequests.Reload, () =>
        {
            ShareFiles();
            _api.Reload();
        });
        answers.AddAction(ControlRequests.WriteEnvironment, () => EndpointEnvironment.Write(layout));
        answers.Add(ControlRequests.DescribeState, _ =>
            new(
                [.. _health.ListOutages().Select(outage => outage.Kind.Code)],
                [.. _health.PeerFindings.Select(ReportedFinding.Of), .. _trail.Failures],
                _loops.Trouble,
                [.. _console.Read(), .. machines.Limits]
            )
        );
        answers.Add(ControlRequests.NoteConsoleLimit, use =>
        {
            _console.Update(use);
            return true;
        });
        answers.Add(ControlRequests.DescribeMachine, _ => new(_trail.Machine, DeploymentFile.Read(layout).Hsms.FirstOrDefault()?.Address));
        answers.Add(ControlRequests.DescribeDeployment, (_, cancel) => new DeploymentReport(layout, _health).WriteAsync(cancel));
        answers.Add(ControlRequests.LookUpEvents, (call, cancel) =>
            activity.LookUpAsync(call.ToCall("cloudtrail", endpoint.Identities.Read(), time.GetUtcNow()), cancel)
        );
        var evidence = new EvidenceSender(layout, DeploymentHealth.ReaderOf(layout, time), time);
        answers.Add(ControlRequests.AnswerReader, new ReaderAnswers(layout, evidence.CollectAsync).AnswerAsync);
        answers.Add(ControlRequests.VerifyTrail, (_, cancel) => activity.VerifyAsync(cancel));
        answers.Add(ControlRequests.ReadFindingMetrics, async (_, cancel) =>
        {
            var speed = _health.Speed.ReadMetricsAsync(cancel);
            return [.. DeploymentHealth.ToMetrics(await _health.ReadRecentAsync(cancel), _trail.Machine), .. await speed];
        });
        answers.Add(ControlRequests.ReadBackupMetrics, _ => [.. MetricsServer.ToBackupMetrics(BackupCheck.Run(layout, time.GetUtcNow()))]);
        answers.Add(ControlRequests.ReadCertificateMetrics, (_, cancel) => MetricsServer.ReadCertificatesAsync(new(layout, console.Certificates), cancel));
        answers.Add(ControlRequests.ListBackupRegions, _ =>
            Directory.Exists(layout.Regions) ? [.. Directory.GetDirectories(layout.Regions).Select(folder => Path.GetFileName(folder))] : []
        );
        answers.Add(ControlRequests.ReadKeyRules, _ => KeyRuleFile.Read(layout));
        answers.Add(ControlRequests.ReadEndpointCa, _ => File.ReadAllText(endpoint.Authority));
    }

    private void ShareFiles()
    {
        Shared?.ShareNewFolders();
        new LentFiles(layout).Refresh();
    }
}
