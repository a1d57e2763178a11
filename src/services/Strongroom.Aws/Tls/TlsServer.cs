using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Strongroom.Aws.Serving;
using Strongroom.Tls;
using TlsSession = Strongroom.Tls.TlsSession;

namespace Strongroom.Aws.Tls;

/// <summary>
/// TLS for the web server, through libssl. .NET's SslStream is slower, and leaves plaintext in buffers that we can't clear. It also checks a
/// client's certificate only after the handshake (dotnet/runtime#18837), but AWS's specification of XKS requires the handshake to fail.
/// </summary>
/// <param name="certificate">Called for each connection. Returns the same object until the certificate is renewed.</param>
/// <param name="refuseClient">See <see cref="TlsOptions.RefuseClient"/>. Null: clients need no certificate.</param>
/// <exception cref="CryptographicException">The certificate or its key can't be used.</exception>
public sealed class TlsServer(Func<SslStreamCertificateContext> certificate, Func<IReadOnlyList<byte[]>, string?>? refuseClient = null)
{
    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);

    // Time limit for sending the last alert.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private readonly ServedContext _context = new(
        certificate,
        new TlsOptions
        {
            AllowsTls12 = true,
            AllowsResumption = refuseClient is null,
            RefuseClient = refuseClient,
        }
    );

    internal Func<bool> ShouldYield { get; init; } = static () => Stages.ShouldYield;

    internal TimeSpan ContextLifetime
    {
        init => _context.Lifetime = value;
    }

    /// <param name="failed">Gets the cause of a failed handshake. It is not called for a client that only disconnects.</param>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, Action<ConnectionContext, string> failed)
    {
        var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        connection.Transport = new Pipes(connection.Transport.Input, new DirectSender(socket, connection.Transport.Output));
        var network = connection.Transport;
        using var session = new TlsSession(_context.Current);
        try
        {
            if (await AcceptAsync(session, network, cause => failed(connection, cause)))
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
        var plain = new Pipes(new TlsReader(session, network.Input, ShouldYield), new TlsWriter(session, network.Output, ShouldYield));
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

    // Exchanges records until the handshake is done. Returns false if it fails, times out, or the client disconnects.
    private static async Task<bool> AcceptAsync(TlsSession session, IDuplexPipe network, Action<string> onFailure)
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
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            onFailure("no handshake within the deadline");
            return false;
        }
        catch (TlsException refused)
        {
            onFailure(refused.Message);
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

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
