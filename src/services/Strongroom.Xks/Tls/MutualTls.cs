using System.IO.Pipelines;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Strongroom.Aws.Serving;
using Strongroom.Tls;

namespace Strongroom.Xks.Tls;

/// <summary>
/// TLS for a proxy that requires client certificates. AWS's specification requires the handshake itself to fail for a wrong certificate.
/// .NET 10 checks the certificate only after the handshake and sends no alert (dotnet/runtime#18837), so libssl is called directly.
/// </summary>
internal sealed class MutualTls(ServedCertificate certificate, ClientCheck check)
{
    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);

    // Closing a socket with unread data resets the connection, and the client may then lose the alert.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    // Replaced after a renewal. The old context is finalized when its last connection has ended.
    private volatile Served _served = Served.Of(certificate.Current, check);

    /// <summary>Does the handshake and serves the connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var (current, served, network) = (certificate.Current, _served, connection.Transport);
        if (served.Certificate != current)
        {
            _served = served = Served.Of(current, check);
        }

        using var session = new TlsSession(served.Context);
        await using var stream = new TlsStream(session, network);
        try
        {
            if (!await AcceptAsync(stream, network))
            {
                return;
            }

            var plain = new Plaintext(PipeReader.Create(stream, new(leaveOpen: true)), PipeWriter.Create(stream, new(leaveOpen: true)));
            connection.Transport = plain;
            await next(connection);
            await plain.Input.CompleteAsync();
            await plain.Output.CompleteAsync();
            session.Close();
            using var deadline = new CancellationTokenSource(Linger);
            await stream.FlushAsync(deadline.Token);
        }
        catch (Exception ended) when (ended is IOException or OperationCanceledException)
        {
            // The client has disconnected or is too slow.
        }
        finally
        {
            connection.Transport = network;
        }
    }

    private static async Task<bool> AcceptAsync(TlsStream stream, IDuplexPipe network)
    {
        using var deadline = new CancellationTokenSource(HandshakeWithin);
        try
        {
            await stream.AcceptAsync(deadline.Token);
            return true;
        }
        catch (IOException)
        {
            deadline.CancelAfter(Linger);
            await network.Input.CopyToAsync(Stream.Null, deadline.Token);
            return false;
        }
    }

    private sealed record Served(SslStreamCertificateContext Certificate, TlsContext Context)
    {
        public static Served Of(SslStreamCertificateContext certificate, ClientCheck check) =>
            new(
                certificate,
                new TlsContext(certificate.TargetCertificate, certificate.IntermediateCertificates, new() { AllowsTls12 = true, AcceptsClient = check.Accepts })
            );
    }

    private sealed record Plaintext(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
