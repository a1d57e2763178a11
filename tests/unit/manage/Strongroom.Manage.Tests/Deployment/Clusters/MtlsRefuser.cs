using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

/// <summary>The port of an HSM that enforces mTLS, and trusts no client.</summary>
internal sealed class MtlsRefuser : IAsyncDisposable
{
    private static readonly TestAuthority Customer = new("customer");
    private static readonly X509Certificate2 Certificate = Customer.IssueServer(IPAddress.Loopback);

    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Task _serving;

    public MtlsRefuser()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        _serving = AcceptLoop.ServeAsync(_listener.AcceptAsync, RefuseAsync, 16, _ => { }, _stop.Token);
    }

    public static SslStreamCertificateContext Context { get; } = SslStreamCertificateContext.Create(Certificate, null, offline: true);

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndPoint!;

    public HsmClientOptions Options => OptionsFor(EndPoint, ClusterTrust.KeySha256(Certificate));

    public static HsmClientOptions OptionsFor(IPEndPoint hsm, string key) =>
        new()
        {
            ClusterId = MachineFolder.ClusterName,
            Hsms = [hsm],
            FollowCluster = false,
            Connections = 1,
            Trust = ClusterTrust.FromKeys(key, null),
        };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _listener.Dispose();
        _stop.Dispose();
    }

    private static async Task RefuseAsync(Socket connection, CancellationToken stop)
    {
        await using var secure = new SslStream(new NetworkStream(connection, ownsSocket: true));
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = Context,
            ApplicationProtocols = [new(ProtocolLimits.Alpn)],
            ClientCertificateRequired = true,
        };
        try
        {
            await secure.AuthenticateAsServerAsync(options, stop);
        }
        catch (AuthenticationException)
        {
            // The machine does not trust the client's CA.
        }
    }
}
