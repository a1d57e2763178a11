using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.Procedures;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Supervision;

/// <summary>What <see cref="ServiceStart"/> tells systemd, whose socket the test provides.</summary>
public sealed class ServiceStartLoopTests : IDisposable
{
    private const string Cluster = "cluster-aaaaaaaaaaa",
        WithPassphrase = "hsm-aaaaaaaaaaa",
        WithFile = "hsm-bbbbbbbbbbb";

    private readonly TemporaryDirectory _folder = new();
    private readonly Socket _systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _log = [];
    private readonly Dictionary<string, string> _variables = [];
    private readonly Layout _layout;
    private readonly ServiceStart _service;

    public ServiceStartLoopTests()
    {
        _layout = new(_folder["dir"]);
        _layout.Create();
        _systemd.Bind(new UnixDomainSocketEndPoint(_folder["notify"]));
        _service = new(_layout, new Systemd(name => _variables.GetValueOrDefault(name)), new SiteLog("service", _log));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _systemd.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Service_without_systemd_ends_at_once()
    {
        await _service.RunAsync(_stop.Token).WaitAsync(Waiting.Limit, Cancel);

        Assert.Empty(_log);
    }

    [Fact]
    public async Task Service_is_ready_when_all_hsms_are_hopeless_and_names_the_fault_of_the_stored_passphrase()
    {
        (_variables["NOTIFY_SOCKET"], _variables["STRONGROOM_DECRYPTED"]) = (_folder["notify"], _folder.Path);
        await File.WriteAllTextAsync(_folder["fault"], "no TPM", Cancel);
        DeploymentFile.Change(_layout, deployment =>
            deployment with
            {
                Clusters = [new DeployedCluster(Cluster, "FIPS", DateTimeOffset.UnixEpoch)],
                Hsms = [new(WithPassphrase, Cluster, "127.0.0.2", "passphrase", "a"), new(WithFile, Cluster, "127.0.0.3", "file", "b")],
            }
        );
        using var pidFile = PidFile.TryTake(_layout, TimeProvider.System);
        await using var supervisor = new ScriptedChildren(_layout.SupervisorSocket, Reports(2, "early"), Reports(3, "late"));

        var running = _service.RunAsync(_stop.Token);

        Assert.Equal($"READY=1\nSTATUS={WithPassphrase} is down: broken, {WithFile} is down: late", await ReceiveAsync());
        Assert.Equal("no TPM", _service.FindFault(WithPassphrase));
        Assert.Null(_service.FindFault(WithFile));

        await _stop.CancelAsync();
        await running;
        Assert.Equal("READY=1\nSTATUS=stopping", await ReceiveAsync());

        static ChildReport[] Reports(int starts, string cause) =>
            [new(WithPassphrase, ChildState.Waiting, 0, 3, "broken"), new(WithFile, ChildState.Waiting, 0, starts, cause)];
    }

    [Fact]
    public async Task Failures_are_only_logged()
    {
        _variables["NOTIFY_SOCKET"] = _folder["missing"];
        await File.WriteAllTextAsync(_layout.DeploymentFile, "damaged", Cancel);

        var running = _service.RunAsync(_stop.Token);
        await Waiting.UntilAsync(() => !_log.IsEmpty || running.IsCompleted);
        Assert.False(running.IsCompleted);
        await _stop.CancelAsync();
        await running;

        Assert.Contains(_layout.DeploymentFile, _log.First(), StringComparison.Ordinal);
        Assert.DoesNotContain(_layout.DeploymentFile, _log.Last(), StringComparison.Ordinal);
    }

    private async Task<string> ReceiveAsync()
    {
        var message = new byte[1024];
        var length = await _systemd.ReceiveAsync(message.AsMemory(), Cancel).AsTask().WaitAsync(Waiting.Limit, Cancel);
        return Encoding.UTF8.GetString(message, 0, length);
    }
}
