using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Files;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The client's side of the protocol for one request without a login: TLS, Hello, Attach and the request. It keeps the .NET client out of
/// the HSM's process.
/// </summary>
/// <param name="cluster">The cluster's id. HSMs of other clusters are refused.</param>
/// <param name="clusterKey">The SubjectPublicKeyInfo of the cluster's TLS key.</param>
/// <param name="ownCertificate">The certificate to present if the other HSM asks for one.</param>
internal sealed class PeerClient(string cluster, byte[] clusterKey, SslStreamCertificateContext? ownCertificate)
{
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <returns>Null if the HSM refuses or does not answer, or if another program answers at its address.</returns>
    public Task<TReply?> AskAsync<TRequest, TReply>(DnsEndPoint hsm, TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply> =>
        TalkAsync(hsm, async calls => await AttachAsync(calls) ? await calls.SendAsync<TRequest, TReply>(request, AnswerWithin) : null, cancel);

    /// <summary>Whether an HSM of the cluster answers, and its program is older than 0.11.0.</summary>
    public Task<bool> IsTooOldAsync(DnsEndPoint hsm, CancellationToken cancel) =>
        TalkAsync(
            hsm,
            async calls =>
            {
                var health = await AttachAsync(calls) ? await calls.SendAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), AnswerWithin) : null;

                // A program that refuses our protocol, or this function, is too old as well.
                return health?.ReadForm < FormRecord.Baseline || calls.LastRv == Rv.FunctionNotSupported;
            },
            cancel
        );

    // Returns the default value if no HSM of the cluster answers.
    private async Task<T?> TalkAsync<T>(DnsEndPoint hsm, Func<Calls, Task<T>> talk, CancellationToken cancel)
    {
        try
        {
            await using var stream = await ConnectAsync(hsm, cancel);
            return await talk(new Calls(stream, cancel));
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or WireFormatException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return default;
        }
    }

    private async Task<SslStream> ConnectAsync(DnsEndPoint hsm, CancellationToken cancel)
    {
        // A frozen HSM never ends the handshake. The deadline limits the wait, even on an overloaded machine.
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ReachWithin);
        return await new Outgoing { ReadTls = TlsOptions }.ConnectTlsAsync(hsm, deadline.Token);
    }

    private SslClientAuthenticationOptions TlsOptions() =>
        new()
        {
            TargetHost = cluster,
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [new SslApplicationProtocol(ProtocolLimits.Alpn)],
            ClientCertificateContext = ownCertificate,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => HasClusterKey(certificate),

            // Without this policy, .NET would download certificates from URLs in the server's certificate.
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },
        };

    // Compares only the public key. The TLS handshake proves that the server has the private key.
    // Checking the CA would add nothing: anyone with that key can also present the cluster's certificate.
    // The dates are ignored, so that HSMs still detect forks after the certificate has expired.
    private bool HasClusterKey(X509Certificate? certificate) =>
        certificate is X509Certificate2 presented && presented.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(clusterKey);

    private async Task<bool> AttachAsync(Calls calls)
    {
        // This instance never logs in, so its key protects nothing and needs no locked memory.
        var seed = new byte[Ed25519.KeySize];
        var publicKey = new byte[Ed25519.KeySize];
        RandomSource.FillSecret(seed);
        Ed25519.DerivePublicKey(seed, publicKey);

        var greeting = new HelloRequest(ProtocolLimits.Versions.ToArray(), publicKey, "strongroom-hsm");
        if (await calls.SendAsync<HelloRequest, HelloReply>(greeting, ReachWithin) is not { } hello || hello.Cluster != cluster)
        {
            return false;
        }

        calls.Version = hello.Version;
        var proof = new AttachRequest(SignChallenge(seed, hello));
        return await calls.SendAsync<AttachRequest, AttachReply>(proof, ReachWithin) is not null;
    }

    private static byte[] SignChallenge(byte[] seed, HelloReply hello)
    {
        byte[] message = [.. "strongroom attach v1\0"u8, .. hello.Challenge.Span, .. Encoding.UTF8.GetBytes($"{hello.Cluster}\0{hello.Hsm}")];
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(seed, message, signature);
        return signature;
    }

    /// <summary>The calls on one connection, one after the other.</summary>
    private sealed class Calls(SslStream stream, CancellationToken cancel)
    {
        private readonly FrameWriter _writer = new();
        private readonly FrameReader _reader = new();

        // Each request repeats the position in the cluster's history from the previous reply.
        private ReplyHead _lastReply;

        public Rv LastRv => (Rv)_lastReply.Rv;

        public ulong Version
        {
            get => _writer.Version;
            set => _writer.Version = value;
        }

        /// <returns>Null if the HSM refuses the request.</returns>
        public async Task<TReply?> SendAsync<TRequest, TReply>(TRequest request, TimeSpan within)
            where TRequest : IWireRequest<TRequest, TReply>
            where TReply : struct, IWireFields<TReply>
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(within);
            var id = _lastReply.Id + 1;
            var output = new FrameBuffer();
            _writer.Request<TRequest, TReply>(output, id, _lastReply.Epoch, _lastReply.Sequence, request);
            await stream.WriteAsync(output.Written, deadline.Token);

            _lastReply = _reader.Reply(await ReadFrameAsync(deadline.Token));
            return _lastReply.Id == id && _lastReply.Rv == 0 ? _reader.Fields<TReply>() : null;
        }

        private async Task<byte[]> ReadFrameAsync(CancellationToken deadline)
        {
            var prefix = new byte[Frames.PrefixSize];
            await stream.ReadExactlyAsync(prefix, deadline);
            var length = BinaryPrimitives.ReadUInt32BigEndian(prefix);
            if (length > ProtocolLimits.Frame)
            {
                throw new WireFormatException($"a frame of {length} bytes, at most {ProtocolLimits.Frame}");
            }

            var frame = new byte[length];
            await stream.ReadExactlyAsync(frame, deadline);
            return frame;
        }
    }
}
