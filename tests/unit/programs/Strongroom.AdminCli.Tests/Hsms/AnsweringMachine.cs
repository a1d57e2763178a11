using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms;

/// <summary>
/// A machine whose supervisor and HSMs only answer, and start no process. Starting a deployment links to the installed programs, which only this project has
/// beside its tests.
/// </summary>
internal sealed class AnsweringMachine : IProgress<ProgressReport>, IHsmCommands, IAsyncDisposable
{
    public const string ClusterName = "cluster-abcdefghijk";

    private readonly TemporaryDirectory _folder = new();
    private readonly List<AnsweringHsm> _hsms = [];
    private readonly List<string> _printed = [];
    private readonly List<string> _commands = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly PidFile _pidFile;
    private readonly SupervisorSocket _supervisor;
    private readonly Task _serving;

    public AnsweringMachine()
    {
        Layout = new(_folder["dir"]);
        Layout.Create();

        // While this lock is held, the product starts no supervisor.
        _pidFile = PidFile.TryTake(Layout, TimeProvider.System)!;
        _supervisor = new(Layout.SupervisorSocket, (_, _) => Task.FromResult(ListChildren()), NullLogger.Instance);
        _serving = _supervisor.ServeAsync(_stop.Token);
    }

    public Layout Layout { get; }

    /// <summary>Set this before the first HSM is added.</summary>
    public DeployedCluster Cluster { get; set; } = new(ClusterName, "NON_FIPS", default);

    public PollingClock Time { get; } = new();

    public SecretSource Source { get; set; }

    /// <summary>False makes the product refuse when it asks the supervisor for a restart.</summary>
    public bool ReportsHsms { get; set; } = true;

    /// <summary>The process id of all HSMs. The id 0 keeps the product from ending a process.</summary>
    public int Pid { get; set; }

    /// <summary>Runs for each command of <c>strongroom-hsm</c>, and returns whether that succeeds.</summary>
    public Func<bool> OnCommand { get; set; } = () => false;

    public string Commands => string.Join('|', _commands);

    public int ForgottenSecrets { get; private set; }

    /// <summary>The progress reports, without the durations of steps.</summary>
    public string Printed => string.Join('|', _printed);

    public string PathOf(string name) => _folder[name];

    public AnsweringHsm Add(string root = "file", HsmState state = HsmState.Active, bool hasJoined = true, string address = "127.0.0.1")
    {
        var deployed = new HsmRecord(HsmId.New().Value, Cluster.Cluster, address, root, "a");
        Directory.CreateDirectory(Layout.Hsm(deployed.Id));
        Directory.CreateDirectory(Layout.Cluster(Cluster.Id));
        File.WriteAllText(Layout.HsmSettings(deployed.Id), $$"""{"address":"{{address}}"}""");
        if (hasJoined)
        {
            File.WriteAllText(Path.Combine(Layout.Hsm(deployed.Id), "cluster.sealed"), "");
        }

        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [Cluster], Hsms = [.. deployment.Hsms, deployed] });
        var hsm = new AnsweringHsm(Layout, deployed);
        hsm.Enter(state);
        _hsms.Add(hsm);
        return hsm;
    }

    public void Report(ProgressReport value) => _printed.Add(value.Kind == ProgressKind.StepEnded ? value.Text.Split(" (")[0] : value.Text);

    public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        _commands.Add($"{string.Join(' ', arguments)} {takesPassphrase}");
        return Task.FromResult(OnCommand());
    }

    public void ForgetSecrets() => ForgottenSecrets++;

    public async ValueTask DisposeAsync()
    {
        foreach (var hsm in _hsms)
        {
            await hsm.DisposeAsync();
        }

        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _supervisor.Dispose();
        _stop.Dispose();
        _pidFile.Dispose();
        _folder.Dispose();
    }

    private ChildReport[] ListChildren()
    {
        var reported = _hsms.Where(_ => ReportsHsms);
        return [.. reported.Select(hsm => new ChildReport(hsm.Name, ChildState.Running, Pid, 1, ""))];
    }

    /// <summary>Each short pause ends at once, and counts as twenty seconds. Longer timers never fire.</summary>
    internal sealed class PollingClock : TimeProvider
    {
        private long _seconds;

        public Action? OnPause { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Interlocked.Read(ref _seconds);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime <= TimeSpan.Zero || dueTime > TimeSpan.FromMilliseconds(250))
            {
                return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }

            // With a hook, the loop must look once more before its time is over.
            Interlocked.Add(ref _seconds, OnPause is null ? 20 : 1);
            OnPause?.Invoke();
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
        }
    }
}
