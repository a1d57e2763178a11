using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// TLS for the connections of the data listener. Kestrel's own implementation (UseHttps) leaves decrypted data in pooled memory. Here,
/// every buffer with decrypted data is cleared: the record after SslStream has decrypted it, the blocks of the pipes when they are
/// returned, and libssl's own buffer when it is freed (<see cref="Start.FreedMemory"/>).
/// </summary>
internal sealed class TlsConnections(Func<SslServerAuthenticationOptions> options, ClientTrust clients, TimeSpan handshakeWithin, ILogger logger)
{
    /// <summary>Does the TLS handshake and serves the connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        var records = new RecordStream(transport);
        var tls = new SslStream(records, leaveInnerStreamOpen: true);
        try
        {
            if (!await ShakeHandsAsync(connection, tls))
            {
                return;
            }

            var stream = new WipedStream(tls, records);
            var pipe = new Pipe(
                PipeReader.Create(stream, new StreamPipeReaderOptions(CleanBlocks.Pool, CleanBlocks.MinSize, leaveOpen: true, useZeroByteReads: true)),
                PipeWriter.Create(stream, new StreamPipeWriterOptions(CleanBlocks.Pool, CleanBlocks.MinSize, leaveOpen: true))
            );
            connection.Transport = pipe;
            try
            {
                await next(connection);
            }
            finally
            {
                connection.Transport = transport;
                await pipe.CompleteAsync();
            }
        }
        finally
        {
            await tls.DisposeAsync();
            records.Wipe();
        }
    }

    private async Task<bool> ShakeHandsAsync(ConnectionContext connection, SslStream tls)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        deadline.CancelAfter(handshakeWithin);
        try
        {
            var client = new ClientIdentity();
            connection.Features.Set(client);
            await tls.AuthenticateAsServerAsync(clients.For(options(), client), deadline.Token);
            return true;
        }
        catch (Exception e)
            when (e is AuthenticationException or IOException or OperationCanceledException or ConnectionAbortedException or ConnectionResetException)
        {
            var cause =
                deadline.IsCancellationRequested && !connection.ConnectionClosed.IsCancellationRequested ? "no handshake within the deadline" : e.Message;
            Log.HandshakeFailed(logger, connection.RemoteEndPoint?.ToString() ?? "unknown", cause);
            connection.Abort(new ConnectionAbortedException(cause));
            return false;
        }
    }

    private sealed class Pipe(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input => input;

        public PipeWriter Output => output;

        // Unsent data is discarded. Completing the pipe returns its blocks.
        public async ValueTask CompleteAsync()
        {
            await input.CompleteAsync();
            await output.CompleteAsync(new ConnectionAbortedException());
        }
    }
}
