using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>Scripted HSMs with a scripted supervisor and KMS. No process runs.</summary>
internal sealed class SupervisedHsms : IAsyncDisposable
{
    public const string ClusterName = MachineFolder.ClusterName;

    private readonly ScriptedHsms _hsms = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly PidFile _pidFile;
    private readonly ScriptedSupervisor _supervisor;
    private readonly ScriptedSupervisor _servers;
    private readonly UnixSocketServer _kms;
    private readonly Task _serving;

    public SupervisedHsms()
    {
        _pidFile = PidFile.TryTake(Layout, TimeProvider.System)!;
        _supervisor = new(Layout.SupervisorSocket) { Children = ListChildren };
        _servers = new(Layout.ServersSocket) { Children = () => [KmsReport] };
        _kms = new(Layout.KmsSocket, backlog: 4);
        _serving = _kms.ServeAsync(AnswerAsync, 4, _ => { }, _stop.Token);

        // The clients' files would name the PKCS#11 library, which these tests don't have.
        File.WriteAllText(ClientConfiguration.PathIn(Layout), """{"clusters":[]}""");
    }

    public static MaintenanceReport Healthy => new(null, null, [], false, [], new());

    public MachineFolder Folder => _hsms.Folder;

    public Layout Layout => _hsms.Layout;

    public DeployedCluster Cluster => _hsms.Cluster;

    public string Printed => _hsms.Printed;

    public PausingClock Time { get; } = new();

    public Func<MaintenanceRequest, MaintenanceReport> AnswerKms { get; set; } = _ => Healthy;

    public ChildReport KmsReport { get; set; } = new(ChildReport.KmsName, ChildState.Running, 0, 1, "ready");

    /// <summary>Runs before the supervisor reports its children.</summary>
    public Action? BeforeReport { get; set; }

    public int Reloads => _supervisor.Verbs.Count(verb => verb == SupervisorVerb.Reload);

    public static KmsFiles AddKms(Layout layout, string cluster = ClusterName, bool isShared = false)
    {
        var files = new KmsFiles(layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(KmsRecord.CurrentFormat, cluster, "kms-a") { IsShared = isShared });
        return files;
    }

    public ScriptedHsmSocket Add(HsmState state = HsmState.Active, string root = "file")
    {
        var hsm = _hsms.Add(root);
        hsm.Enter(state);
        return hsm;
    }

    public bool Says(string text) => Printed.Contains(text, StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        await _supervisor.DisposeAsync();
        await _servers.DisposeAsync();
        _kms.Dispose();
        _pidFile.Dispose();
        _stop.Dispose();
        await _hsms.DisposeAsync();
    }

    // A newer supervisor keeps the links in DIR/bin, so the tests need no installed programs.
    private ChildReport[] ListChildren()
    {
        BeforeReport?.Invoke();
        var names = DeploymentFile.Read(Layout).Hsms.Select(hsm => hsm.Hsm).Append(ServersProgram.Name);
        return [.. names.Select(name => new ChildReport(name, ChildState.Waiting, 0, 1, "") { SenderVersion = "99.0.0" })];
    }

    private async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        var request = await JsonSerializer.DeserializeAsync<MaintenanceRequest>(stream, cancellationToken: stop);
        await JsonSerializer.SerializeAsync(stream, AnswerKms(request!), cancellationToken: stop);
    }

    /// <summary>Each pause of a polling loop ends at once, and counts as seven seconds. Deadlines for answers never pass.</summary>
    internal sealed class PausingClock : TimeProvider
    {
        private int _pauses;

        public int Pauses => Volatile.Read(ref _pauses);

        public Action? DuringPause { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => 7L * Pauses;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime <= TimeSpan.Zero || dueTime > TimeSpan.FromMilliseconds(250))
            {
                return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }

            Interlocked.Increment(ref _pauses);
            DuringPause?.Invoke();
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
        }
    }
}
