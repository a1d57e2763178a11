using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Manage.Tests.Deployment.Servers;

/// <summary>A deployment's folder. The test answers in place of its supervisor, its servers and its KMS.</summary>
internal sealed class ScriptedMachine : IAsyncDisposable, IProgress<ProgressReport>
{
    private readonly TemporaryDirectory _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SupervisorSocket _supervisor;
    private readonly SupervisorSocket _servers;
    private readonly UnixSocketServer _kms;
    private readonly Task _serving;
    private int _reloads;
    private int _starts;

    public ScriptedMachine()
    {
        Layout = new(_folder["dir"]);
        Layout.Create();
        _supervisor = new(Layout.SupervisorSocket, (verb, _) => ReloadAsync(verb), NullLogger.Instance);
        _servers = new(Layout.ServersSocket, (_, _) => Task.FromResult(Servers), NullLogger.Instance);
        _kms = new(Layout.KmsSocket, backlog: 4);
        _serving = Task.WhenAll(_supervisor.ServeAsync(_stop.Token), _servers.ServeAsync(_stop.Token), _kms.ServeAsync(AnswerAsync, 4, _ => { }, _stop.Token));
    }

    public static MaintenanceReport Healthy => new(null, null, [], false, [], new());

    public Layout Layout { get; }

    public EndpointFiles Files => new(Layout);

    public ChildReport[] Servers { get; set; } = [];

    public Func<MaintenanceRequest, MaintenanceReport> AnswerKms { get; set; } = _ => Healthy;

    /// <summary>How often the supervisor was asked.</summary>
    public int Reloads => Volatile.Read(ref _reloads);

    /// <summary>How often the supervisor was asked for more than a report.</summary>
    public int Starts => Volatile.Read(ref _starts);

    /// <summary>Whether a command has the lock of the KMS server's identity.</summary>
    public bool IsIdentityLocked
    {
        get
        {
            using var free = ChangeLock.TryOpenExclusively(Path.Combine(new KmsFiles(Layout).Folder, "identity.lock"));
            return free is null;
        }
    }

    public string Printed { get; private set; } = "";

    /// <summary>A path outside the deployment.</summary>
    public string this[string name] => _folder[name];

    public void Report(ProgressReport value) => Printed += value.Text + "\n";

    /// <summary>Creates the endpoint on a loopback address of its own, so that its ports are free.</summary>
    public IPAddress AddEndpoint(bool plainHttp = false, string? names = null)
    {
        var address = TestHsm.RandomLoopback();
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(address, plainHttp: plainHttp, names: names);
        return address;
    }

    public void AddKms(int? trailDays = null, int? trailGigabytes = null)
    {
        var files = new KmsFiles(Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(KmsRecord.CurrentFormat, TestHsm.Cluster, "kms-a", trailGigabytes) { TrailDays = trailDays });
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _supervisor.Dispose();
        _servers.Dispose();
        _kms.Dispose();
        _stop.Dispose();
        _folder.Dispose();
    }

    private Task<ChildReport[]> ReloadAsync(SupervisorVerb verb)
    {
        Interlocked.Add(ref _starts, verb == SupervisorVerb.Report ? 0 : 1);
        Interlocked.Increment(ref _reloads);
        return Task.FromResult<ChildReport[]>([]);
    }

    private async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        var request = await JsonSerializer.DeserializeAsync<MaintenanceRequest>(stream, cancellationToken: stop);
        await JsonSerializer.SerializeAsync(stream, AnswerKms(request!), cancellationToken: stop);
    }
}
