using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using Strongroom.Files;
using Strongroom.Store.Etcd.Gate;

namespace Strongroom.Store.Etcd;

/// <summary>The connection to one member of etcd. It is opened when it is first used.</summary>
internal sealed class MemberConnection(string address, EtcdLocation location) : IDisposable
{
    /// <summary>
    /// The maximum length of an answer, in bytes. A longer page is requested again in smaller pieces. The fragments of a
    /// watch are never longer than two transactions.
    /// </summary>
    public const int MaxAnswerLength = 8 << 20;

    private readonly Lock _lock = new();

    // Protected by _lock.
    private GrpcChannel? _channel;

    public string Address => address;

    public string Host { get; } = new Uri($"https://{address}").IdnHost;

    public KV.KVClient Records => new(CreateInvoker());

    public Watch.WatchClient Changes => new(CreateInvoker());

    public Cluster.ClusterClient Cluster => new(CreateInvoker());

    public Maintenance.MaintenanceClient Maintenance => new(CreateInvoker());

    /// <summary>Explains why a call has reached its time limit.</summary>
    public string ExplainTimeout(TimeSpan within) =>
        Outgoing.AwaitsLookUp(Host) ? $"the name servers have not resolved {Host} yet" : $"no answer within {within.TotalSeconds:0.#} s";

    public void Dispose()
    {
        lock (_lock)
        {
            _channel?.Dispose();
            _channel = null;
        }
    }

    private CallInvoker CreateInvoker() => location.GateSocket is { } gate ? new GateInvoker(gate, address) : GetOrCreateChannel().CreateCallInvoker();

    private GrpcChannel GetOrCreateChannel()
    {
        lock (_lock)
        {
            return _channel ??= GrpcChannel.ForAddress(
                $"https://{address}",
                new()
                {
                    // Set HttpClient, not HttpHandler. With a handler, the channel would poll idle connections, and
                    // refuse calls for up to two minutes after failures.
                    HttpClient = new(CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan },
                    DisposeHttpClient = true,
                    MaxReceiveMessageSize = MaxAnswerLength,
                    ThrowOperationCanceledOnCancellation = true,
                }
            );
        }
    }

    private SocketsHttpHandler CreateHandler()
    {
        var handler = new Outgoing { ConnectWithin = TimeSpan.FromSeconds(1), ReadTls = LoadTlsFiles }.CreateHandler();

        // A watch may receive nothing for hours. These pings detect that its connection is dead.
        handler.KeepAlivePingDelay = TimeSpan.FromSeconds(20);
        handler.KeepAlivePingTimeout = TimeSpan.FromSeconds(20);
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        return handler;
    }

    private SslClientAuthenticationOptions LoadTlsFiles()
    {
        var policy = ReadTlsFile(location.Ca, path =>
        {
            var loaded = PrivateCa.Policy(SavedText.ReadPemFile(path));
            return loaded.CustomTrustStore.Count > 0 ? loaded : throw new CryptographicException("there is no certificate in it");
        });
        var chain = ReadTlsFile(location.Certificate, path =>
        {
            var loaded = new X509Certificate2Collection();
            loaded.ImportFromPem(SavedText.ReadPemFile(path));
            return loaded;
        });
        var leaf = ReadTlsFile(location.Key, path => X509Certificate2.CreateFromPem(SavedText.ReadPemFile(location.Certificate), SavedText.ReadPemFile(path)));
        // A certificate that a root has issued needs no intermediate CAs from this machine.
        var isIssuedByRoot = policy.CustomTrustStore.Any(ca => ca.Subject == leaf.Issuer && ca.Issuer == ca.Subject);
        return new()
        {
            CertificateChainPolicy = policy,
            ClientCertificateContext = isIssuedByRoot ? SslStreamCertificateContext.Create(leaf, chain, offline: true) : CertificateContext.Create(leaf, chain),
            ApplicationProtocols = [SslApplicationProtocol.Http2],
        };
    }

    private static T ReadTlsFile<T>(string path, Func<string, T> read)
    {
        try
        {
            return read(path);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new StoreAwayException($"{path} can't be read ({failed.Message}). Put the right file there", failed);
        }
    }
}
