using System.Buffers;
using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Sessions;
using Strongroom.HsmHost.Connections;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Sends the replies of a connection. Only one writer can write at a time. The reading loop sends the replies to all requests from one read
/// in one write. Requests outside the loop send their own replies. No reply is sent before its events are in the audit log.
/// </summary>
internal sealed class Replies(ClientSocket connection, Peer peer, ConnectionLimits limits, ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);

    // The number of requests outside the loop that are waiting to write.
    private int _waitingWriters;

    /// <summary>The output. Only the current writer can use it.</summary>
    public CleanBuffer Output { get; } = new();

    public bool HasUnsent => Output.Length > 0;

    /// <summary>Whether to send the replies now. Short requests with long replies could fill the memory.</summary>
    public bool IsBatchFull => Output.Length > limits.GetBatchBytes(connection);

    public Task TakeLockAsync(CancellationToken cancel) => _lock.WaitAsync(cancel);

    public void ReleaseLock() => _lock.Release();

    /// <summary>Sends the written replies. Only the current writer can call this.</summary>
    /// <param name="auditedCaller">The caller whose audit events must reach the disk first. Null for key uses.</param>
    /// <exception cref="AuditFailedException">The events can't be logged. The replies are not sent, and the connection ends.</exception>
    /// <exception cref="TimeoutException">The client does not read its replies. The connection ends.</exception>
    /// <exception cref="IOException">The client has closed the connection.</exception>
    public async ValueTask SendAsync(CallingInstance? auditedCaller)
    {
        await SettleAuditAsync(auditedCaller);
        await FlushAsync();
    }

    /// <summary>Sends the reply to a request outside the loop, together with other replies that are waiting.</summary>
    /// <param name="reportsAuditEvents">Whether the reply may report events other than uses of keys.</param>
    public async Task SendDeferredAsync(FrameBuffer reply, bool reportsAuditEvents)
    {
        try
        {
            // Wait for the log before waiting to write. Otherwise this reply would also wait for the events of other requests.
            await SettleAuditAsync(reportsAuditEvents ? peer.Caller : null);

            // The last of the waiting writers flushes for all of them.
            Interlocked.Increment(ref _waitingWriters);
            await _lock.WaitAsync(CancellationToken.None);
            try
            {
                var isLast = Interlocked.Decrement(ref _waitingWriters) == 0;
                Output.Write(reply.Written.Span);
                if (isLast || IsBatchFull)
                {
                    await FlushAsync();
                }
            }
            finally
            {
                ReleaseLock();
            }
        }
        catch (Exception e)
        {
            // The connection ended while the request was served, so the reply is discarded.
            Log.ConnectionEnded(logger, peer.Address, e.Message);
        }
    }

    public void Dispose()
    {
        Output.Dispose();
        _lock.Dispose();
    }

    // Waits until the events are logged. If they can't be logged, the connection ends without sending the replies.
    private async ValueTask SettleAuditAsync(CallingInstance? auditedCaller)
    {
        try
        {
            await peer.Module.Audit.SettleAsync(auditedCaller);
        }
        catch (AuditFailedException e)
        {
            Log.TurnedAway(logger, peer.Address, e.Message);
            connection.Abort();
            throw;
        }
    }

    private async ValueTask FlushAsync()
    {
        try
        {
            await connection.WriteAsync(Output, limits.ReplyReadWithin);
        }
        catch (TimeoutException e)
        {
            Log.TurnedAway(logger, peer.Address, e.Message);
            throw;
        }
        finally
        {
            Output.Clear();
        }
    }
}
