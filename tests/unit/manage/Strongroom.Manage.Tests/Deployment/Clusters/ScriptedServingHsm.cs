using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

/// <summary>A machine with one scripted HSM. The HSM gives the same answers on its control socket and on the port for applications.</summary>
internal sealed class ScriptedServingHsm : IAsyncDisposable
{
    private static readonly TestAuthority Customer = new("customer");
    private static readonly X509Certificate2 Certificate = Customer.IssueServer(IPAddress.Loopback);
    private static readonly SslStreamCertificateContext Context = SslStreamCertificateContext.Create(Certificate, null, offline: true);

    private readonly List<string> _calls = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Task _serving;
    private HsmClient? _admin;

    public ScriptedServingHsm()
    {
        EndPoint = new(HsmAddress.Choose(new HashSet<string>()), HsmAddress.Port);
        _listener.Bind(EndPoint);
        _listener.Listen();
        var deployed = Folder.AddHsm(address: $"{EndPoint.Address}");
        Directory.CreateDirectory(Layout.Cluster(Cluster.Id));
        Hsm = new(deployed, Folder.PathOf("hsm.sock"), Layout.ControlSocket(deployed.Id));
        Hsm.On((HelloRequest _) => new HelloReply(ProtocolLimits.Versions[^1], new byte[32], Cluster.Cluster, deployed.Hsm, ProtocolLimits.Frame));
        Hsm.On((AttachRequest _) => new AttachReply(false));
        Hsm.On((EchoRequest request) => new EchoReply(request.Data));
        Hsm.On((OpenSessionRequest _) => new OpenSessionReply());
        Hsm.On((CloseSessionRequest _) => new CloseSessionReply());
        Hsm.On((ListUsersRequest _) => new ListUsersReply([.. Users], false));
        Hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", Certificate.ExportCertificatePem(), Authority));
        _serving = AcceptLoop.ServeAsync(_listener.AcceptAsync, RelayAsync, 16, _ => { }, _stop.Token);
    }

    public static string Authority => Customer.Pem;

    public static string Key => ClusterTrust.KeySha256(Certificate);

    public MachineFolder Folder { get; } = new();

    public Layout Layout => Folder.Layout;

    public DeployedCluster Cluster => Folder.Cluster;

    public IPEndPoint EndPoint { get; }

    public ScriptedHsmSocket Hsm { get; }

    public List<WireUser> Users { get; } = [];

    public SkippingClock Time { get; } = new();

    public HsmClient Admin => _admin ??= Connect();

    /// <summary>Runs while a change waits for its approvals.</summary>
    public Action? Meanwhile { get; set; }

    /// <summary>The approvals and the noted requests, in their order.</summary>
    public string Calls => string.Join("; ", _calls);

    public string Printed => string.Join('\n', Folder.Reports.Select(report => report.Text));

    public HsmClient Connect() =>
        new(
            new HsmClientOptions
            {
                ClusterId = Cluster.Cluster,
                Hsms = [EndPoint],
                FollowCluster = false,
                Connections = 1,
                Trust = ClusterTrust.FromKeys(Key, null),
            }
        );

    public void AddUser(string name, Role role = Role.CryptoUser, bool approves = false, bool multiFactor = false) =>
        Users.Add(new(name, (ulong)role, false, multiFactor, approves));

    public void Note(string call) => _calls.Add(call);

    public void Note<TRequest, TReply>(Func<TRequest, string> describe, TReply reply)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        Hsm.On<TRequest, TReply>(request =>
        {
            Note(describe(request));
            return reply;
        });

    public Task ApproveAsync(ApprovedChange change, Func<Task> run)
    {
        Note($"approve {change.Operation} {change.Target} {change.Role}".TrimEnd());
        Meanwhile?.Invoke();
        return run();
    }

    public async ValueTask DisposeAsync()
    {
        if (_admin is not null)
        {
            await _admin.DisposeAsync();
        }

        await _stop.CancelAsync();
        await _serving;
        await Hsm.DisposeAsync();
        _listener.Dispose();
        _stop.Dispose();
        Folder.Dispose();
    }

    private async Task RelayAsync(Socket connection, CancellationToken stop)
    {
        connection.NoDelay = true;
        await using var secure = new SslStream(new NetworkStream(connection));
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = Context, ApplicationProtocols = [new(ProtocolLimits.Alpn)] };
        await secure.AuthenticateAsServerAsync(options, stop);
        using var inner = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await inner.ConnectAsync(new UnixDomainSocketEndPoint(Folder.PathOf("hsm.sock")), stop);
        await using var plain = new NetworkStream(inner);
        await Task.WhenAny(secure.CopyToAsync(plain, stop), plain.CopyToAsync(secure, stop));
    }

    /// <summary>Each pause ends at once, and moves the clock by its length.</summary>
    internal sealed class SkippingClock : TimeProvider
    {
        public static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        private long _ticks;

        public TimeSpan Passed => TimeSpan.FromTicks(GetTimestamp());

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Pass(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public override DateTimeOffset GetUtcNow() => Start + Passed;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Pass(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
