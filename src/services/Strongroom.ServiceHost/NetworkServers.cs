using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.ServiceHost.ConsoleApis;
using Strongroom.ServiceHost.Development;
using Strongroom.ServiceHost.Monitoring;
using Strongroom.Vault;
using Strongroom.Xks;

namespace Strongroom.ServiceHost;

/// <summary>The endpoint with the KMS, XKS proxy, Vault's API and KMIP: one process, as they share the KMS.</summary>
/// <remarks>They open only what <see cref="ServersFolders"/> shares, and ask the control plane for the rest.</remarks>
internal sealed class NetworkServers : IDisposable
{
    // How many commands can change the deployment's records at the same time. Further ones wait.
    private const int MaxChanges = 256;

    // Keeps the status short. The log names all holders.
    private const int MaxUndonePolicies = 20;

    // A call that hangs must not keep the earlier ones from being signed before the HSMs stop.
    private static readonly TimeSpan CallsEndWithin = TimeSpan.FromSeconds(2);

    private readonly Layout _layout;
    private readonly KmsServer _kms;
    private readonly ControlPlaneClient _control;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly WatchedLoops _loops;
    private readonly CallLog _callLog;
    private readonly TrailService _trail;
    private readonly EndpointService _endpoint;
    private readonly ServersHealth _health;
    private readonly (string, Func<CancellationToken, Task>)[] _servers;

    public NetworkServers(Layout layout, KmsServer kms, ControlPlaneClient control, DevelopmentRun? development, ILoggerFactory loggers, TimeProvider time)
    {
        _layout = layout;
        _kms = kms;
        _control = control;
        _time = time;
        _log = loggers.CreateLogger("servers");
        var calls = new CallCounters();
        var files = new EndpointFiles(layout);
        _loops = new WatchedLoops(_log, TimeProvider.System);
        _callLog = new CallLog(() => new TrailFolders(layout).LocalLog, time);
        kms.Calls = _callLog;
        _trail = new TrailService(layout, _callLog, control, loggers.CreateLogger("trail"), time);
        _endpoint = new EndpointService(layout, control, [kms], loggers, time, calls)
        {
            Development = development,
            Calls = _callLog,
            FindOutage = () => FindOutage(Calls.Aws),
        };
        var xks = new XksServer(XksSetup.FileOf(layout), files.Records, (id, cancel) => ClusterAccess.AskAsync(control, id, cancel), loggers, time, calls)
        {
            Calls = _callLog,
            FindOutage = () => FindOutage(Calls.Xks),
            FindFile = new LentFiles(layout).Find,
        };
        var vault = new VaultServer(files.Records, () => files.Read() is { PlainHttp: false } own ? own.Listens.Address : null, kms, loggers, time, calls)
        {
            Versions = kms.Versions,
            NoteUse = (token, region) => _endpoint.Uses?.RecordUse(token.UseId, "vault", region),
            FindOutage = () => FindOutage(Calls.Vault),
            Calls = _callLog,
        };
        var kmip = new KmipServer(files.Records, () => files.AddressOf(ServiceSettings.Kmip), kms, calls, loggers.CreateLogger("kmip"), time)
        {
            Calls = _callLog,
        };
        _health = new ServersHealth(_endpoint, kms, xks, vault, kmip, calls, DescribeControlState, FindOutage, time);
        var metrics = new MetricsServer(() => FindMetricsAddress(xks), calls, _health, control, loggers, time);
        _servers =
        [
            ("the endpoint", _endpoint.RunAsync),
            ("the KMS", kms.RunAsync),
            ("fetching the issuers' keys", ending => _endpoint.Issuers.RunAsync(() => kms.Status.IsServing, onlyUsed: development is not null, ending)),
            ("sharing the uses of access keys", ending => new SharedKeyUses(files.Records).RunAsync(() => kms.Status.IsServing, time, ending)),
            ("the external key store proxy", xks.RunAsync),
            ("the server for Vault's clients", vault.RunAsync),
            ("the KMIP server", kmip.RunAsync),
            ("noting the KMIP clients' dates", ending =>
                new KmipCertificateDates(layout).RunAsync(() => kms.KmipClients, loggers.CreateLogger("kmip"), time, ending)
            ),
            ("serving metrics", ending => development is null ? metrics.RunAsync(ending) : Task.CompletedTask), // its port is fixed
            ("answering the console", new ConsoleCalls(layout, control, () => _endpoint.Apis, calls, _callLog, loggers.CreateLogger("console"), time).RunAsync),
        ];
    }

    /// <summary>Runs the servers. The sockets already listen when this method returns its task.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        // Open the sockets before reading any file. If a command changes a file and finds no socket, it can then
        // be sure that the servers will read the change.
        using var changes = new UnixSocketServer(_layout.RecordsSocket, backlog: MaxChanges);
        using var maintenance = new UnixSocketServer(_layout.KmsSocket, backlog: MaxChanges);
        using var socket = new SupervisorSocket(_layout.ServersSocket, AnswerAsync, _log);
        if (_layout.HasServersUser)
        {
            // A command may have restored folders that the servers' user can't read yet. Reload shares them.
            // If that fails, the control plane reports it and tries again.
            await ((Task)_control.AskAsync(ControlRequests.Reload, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var keeper = new EndpointFiles(_layout).Records.Keeper!;

        // The last mark of the trail must also cover the calls that end during the stop.
        using var served = new CancellationTokenSource();
        using var stopping = stop.Register(() => served.CancelAfter(CallsEndWithin));
        var logging = _loops.RunAsync(served.Token, _trail.Loops);
        await _loops.RunAsync(
            stop,
            [
                ("answering commands", socket.ServeAsync),
                ("taking changes", ending => ServeAsync(changes, AnswerChangeAsync, ending)),
                ("taking repairs of the KMS", ending => ServeAsync(maintenance, AnswerRepairAsync, ending)),
                .. _servers,
            ]
        );
        await served.CancelAsync();
        await logging;

        Task AnswerChangeAsync(Socket connection, CancellationToken cancel) => RecordSocket.AnswerAsync(keeper, RunOperation, connection, cancel);
    }

    /// <summary>Answers a request on servers.sock.</summary>
    public async Task<ChildReport[]> AnswerAsync(SupervisorVerb verb, CancellationToken cancel)
    {
        switch (verb)
        {
            case SupervisorVerb.ReportKms:
                return [ServersHealth.Report(ChildReport.KmsName, _kms.Status) with { Obstacle = _kms.Obstacle.ToString() }];
            case SupervisorVerb.RestartKms:
                _kms.Restart();
                return [];
            case SupervisorVerb.CloseTrail:
                _trail.Close();
                return [];
            case SupervisorVerb.Reload:
                await _control.AskAsync(ControlRequests.Reload, cancel);
                _endpoint.Reload();
                _kms.Wake();
                break;
        }

        var others = await _health.ReportAsync(cancel);
        return _endpoint.Report is { } endpoint ? [endpoint, .. others] : [.. others];
    }

    public void Dispose()
    {
        _endpoint.Dispose();
        _callLog.Dispose();
    }

    private Task AnswerRepairAsync(Socket connection, CancellationToken cancel) =>
        MaintenanceSocket.AnswerAsync(_kms, new KmsFiles(_layout).Folder, connection, cancel);

    private Task ServeAsync(UnixSocketServer server, Func<Socket, CancellationToken, Task> answer, CancellationToken stop) =>
        server.ServeAsync(answer, MaxChanges, failed => _log.CommitNotAnswered(failed.Message), stop);

    private ControlState DescribeControlState()
    {
        try
        {
            var state = _control.Ask(ControlRequests.DescribeState);
            var issuers = _endpoint
                .Issuers.ListFailures()
                .Select(failed => new ReportedFinding(FindingKind.IssuerFailing.Code, failed.Arn, Printable.Text(failed.Text)));
            var policies = _kms.UndonePolicies.Take(MaxUndonePolicies).Select(DescribeUndonePolicy);
            return state with { Trouble = _loops.Trouble ?? state.Trouble, Findings = [.. state.Findings, .. _trail.Findings, .. issuers, .. policies] };
        }
        catch (RefusalException) when (_loops.Trouble is { } trouble)
        {
            return new ControlState(Outages: [], Findings: [], trouble); // The control plane does not answer.
        }
    }

    private static ReportedFinding DescribeUndonePolicy(string holder) =>
        new(FindingKind.PolicyChangeUndone.Code, holder, $"the accepted records undo a policy change of {holder}");

    private Trouble? FindOutage(Calls calls) =>
        _trail.IsClosed ? new("the machine is being removed") : DeploymentHealth.FindOutage(_control.Ask(ControlRequests.DescribeState).Outages, calls);

    // Changes the identities, and then updates DIR/env, because the change may affect the access key that it exports.
    private Dictionary<string, string> RunOperation(IdentityOperation operation)
    {
        var output = new EndpointFiles(_layout).Identities.Run(operation, _time.GetUtcNow());
        try
        {
            _control.Ask(ControlRequests.WriteEnvironment);
        }
        catch (Exception failed) when (failed is RefusalException or IOException)
        {
            // The change is made, and its output may have a secret that is shown only once. The control plane repeats this by itself.
            _log.EnvironmentNotWritten(failed.Message);
        }

        return output;
    }

    // Returns the address for the metrics: that of the endpoint, or else of the XKS proxy, or else of the first HSM.
    private IPAddress? FindMetricsAddress(XksServer xks)
    {
        if (new EndpointFiles(_layout).Read() is { } endpoint)
        {
            return IPAddress.Parse(endpoint.Address);
        }

        if (xks.Address is { } xksAddress)
        {
            return xksAddress;
        }

        return _control.Ask(ControlRequests.DescribeMachine).HsmAddress is { } address ? IPAddress.Parse(address) : null;
    }
}
