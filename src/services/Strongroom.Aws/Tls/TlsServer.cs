using System.Diagnostics;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Strongroom.Aws.Serving;
using Strongroom.Tls;

namespace Strongroom.Aws.Tls;

/// <summary>
/// TLS for the web server, through libssl. .NET's SslStream is slower, and leaves plaintext in buffers that we can't clear. It also checks a
/// client's certificate only after the handshake (dotnet/runtime#18837), but AWS's specification of XKS requires the handshake to fail.
/// </summary>
public sealed class TlsServer
{
    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);

    // Time limit for sending the last alert.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private readonly Func<SslStreamCertificateContext> _certificate;
    private readonly TlsOptions _options;

    // Replaced as a whole. The garbage collector frees the old context after its last connection has ended.
    private volatile Served _served;

    /// <param name="certificate">Called for each connection. Returns the same object until the certificate is renewed.</param>
    /// <param name="acceptsClient">See <see cref="TlsOptions.AcceptsClient"/>. Null: clients need no certificate.</param>
    /// <exception cref="CryptographicException">The certificate or its key can't be used.</exception>
    public TlsServer(Func<SslStreamCertificateContext> certificate, Func<IReadOnlyList<byte[]>, bool>? acceptsClient = null)
    {
        _certificate = certificate;
        _options = new()
        {
            AllowsTls12 = true,
            AllowsResumption = acceptsClient is null,
            AcceptsClient = acceptsClient,
        };
        _served = Load(certificate());
    }

    internal Func<bool> ShouldYield { get; init; } = static () => Stages.ShouldYield;

    // A context's ticket key can decrypt recorded sessions of TLS 1.2, so contexts are replaced.
    internal TimeSpan ContextLifetime { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Does the handshake and serves the connection.</summary>
    internal async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var network = connection.Transport;
        using var session = new TlsSession(CurrentContext());
        try
        {
            if (await AcceptAsync(session, network))
            {
                await ServePlaintextAsync(session, connection, next);
                session.Close();
                using var deadline = new CancellationTokenSource(Linger);
                await FlushAsync(session, network, deadline.Token);
            }
        }
        catch (Exception ended) when (ended is IOException or OperationCanceledException)
        {
            // The client has disconnected or is too slow.
        }
    }

    private async Task ServePlaintextAsync(TlsSession session, ConnectionContext connection, ConnectionDelegate next)
    {
        var network = connection.Transport;
        var plain = new Plaintext(new TlsReader(session, network.Input, ShouldYield), new TlsWriter(session, network.Output, ShouldYield));
        connection.Transport = plain;

        // Makes HttpRequest.IsHttps true. The condition key aws:SecureTransport depends on it.
        connection.Features.Set<ITlsConnectionFeature>(new TlsConnectionFeature());
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = network;
            await plain.Input.CompleteAsync();
            await plain.Output.CompleteAsync();
        }
    }

    private static async Task<bool> AcceptAsync(TlsSession session, IDuplexPipe network)
    {
        using var deadline = new CancellationTokenSource(HandshakeWithin);
        try
        {
            while (true)
            {
                var read = await network.Input.ReadAsync(deadline.Token);
                TlsReader.Receive(session, network.Input, read);
                var isDone = session.Accept();
                await FlushAsync(session, network, deadline.Token);
                if (isDone || read.IsCompleted)
                {
                    return isDone;
                }
            }
        }
        catch (IOException)
        {
            deadline.CancelAfter(Linger);
            await FlushAsync(session, network, deadline.Token);

            // Closing a socket with unread data resets the connection, and the client may then lose the alert.
            await network.Input.CopyToAsync(Stream.Null, deadline.Token);
            return false;
        }
    }

    private static ValueTask<FlushResult> FlushAsync(TlsSession session, IDuplexPipe network, CancellationToken cancel)
    {
        session.Send(network.Output);
        return network.Output.FlushAsync(cancel);
    }

    private TlsContext CurrentContext()
    {
        var (current, served) = (_certificate(), _served);
        if (served.Certificate != current || Stopwatch.GetElapsedTime(served.LoadedAt) > ContextLifetime)
        {
            _served = served = Load(current);
        }

        return served.Context;
    }

    private Served Load(SslStreamCertificateContext certificate) =>
        new(certificate, new TlsContext(certificate.TargetCertificate, certificate.IntermediateCertificates, _options), Stopwatch.GetTimestamp());

    private sealed record Served(SslStreamCertificateContext Certificate, TlsContext Context, long LoadedAt);

    private sealed record Plaintext(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
