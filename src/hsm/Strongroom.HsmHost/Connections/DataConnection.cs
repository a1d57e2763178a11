using System.Buffers;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Requests;
using Strongroom.HsmHost.Protocol;

namespace Strongroom.HsmHost.Connections;

/// <summary>
/// The connection of an application. The reading loop serves all complete frames that a read returned, and sends all their replies in one
/// write. Requests that write to the store or take long run outside the loop (<see cref="DeferredRequests"/>). Each reply contains the id
/// of its request, so replies can be sent in any order.
/// </summary>
internal sealed class DataConnection : IAsyncDisposable
{
    // A client has only one caller if this many reads in a row had one request.
    private const int SingleCallerReads = 32;

    private static readonly Cause UnknownFunction = new(Rv.FunctionNotSupported, "this HSM does not serve the function");

    private readonly ServingHsm _hsm;
    private readonly ILogger _logger;
    private readonly Peer _peer;
    private readonly ClientSocket _socket;
    private readonly CleanBuffer _input = new();
    private readonly Replies _replies;
    private readonly Exchange _exchange;
    private readonly ConnectionDeadline _deadline;
    private readonly ConnectionMemory _memory;
    private readonly DeferredRequests _deferred;
    private readonly CancellationToken _stopping;

    // Whether the unsent replies of the loop report events other than uses of keys. Then these events must be written to disk before the
    // replies are sent.
    private bool _repliesReportEvents;

    public DataConnection(ClientSocket connection, ClientIdentity client, ServingHsm hsm, TimeProvider clock, ILogger logger, CancellationToken stopping)
    {
        _hsm = hsm;
        _logger = logger;
        _stopping = stopping;
        _peer = new Peer(hsm, connection) { ClientAnchor = client.Anchor };
        IsHsm = client.IsHsm;
        _socket = connection;
        _replies = new Replies(connection, _peer, hsm.Limits, logger);
        _exchange = new Exchange(_peer, _replies.Output);
        _deadline = new ConnectionDeadline(connection, clock, logger, _peer.Address);
        _memory = new ConnectionMemory(hsm, _peer.Host, connection, _deadline, stopping);
        _deferred = new DeferredRequests(connection, hsm, _peer, _replies, _memory, logger, stopping);
    }

    /// <inheritdoc cref="Peer.ClientAnchor"/>
    public ClientTrustAnchor? ClientAnchor => _peer.ClientAnchor;

    /// <summary>Whether the client presented the cluster's own certificate. Then it is another HSM, which can only compare heads.</summary>
    public bool IsHsm { get; }

    public Hsm.Sessions.CallingInstance? Caller => _peer.Caller;

    public bool UsesLocalSocket => _peer.HasMoved;

    /// <summary>Whether requests run outside the reading loop. Any thread can ask.</summary>
    public bool HasRunningRequests => !_deferred.WaitForAnyAsync().IsCompleted;

    /// <summary>Accepts no more requests, answers the running ones, and then ends the connection.</summary>
    public void End(string cause)
    {
        Log.TurnedAway(_logger, _peer.Address, cause);
        _peer.EndReason = cause;
        _socket.EndInput();
    }

    /// <summary>Serves requests until the client or the HSM ends the connection.</summary>
    public async Task RunAsync()
    {
        _hsm.Counters.CountOpened();
        var cause = "the client closed it";
        try
        {
            await RunReadingLoopAsync();
            cause = _peer.EndReason ?? cause;
        }
        catch (WireFormatException e)
        {
            _hsm.Counters.CountMalformed();
            Log.ConnectionClosed(_logger, _peer.Address, e.Message);
            cause = e.Message;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or TimeoutException or AuditFailedException)
        {
            cause = e.Message;
        }

        Log.ConnectionEnded(_logger, _peer.Address, cause);
    }

    /// <summary>Waits for the requests outside the loop, and detaches the connection from the application's instance.</summary>
    public async ValueTask DisposeAsync()
    {
        _input.Dispose();
        _socket.CheckForClose();
        await _deadline.DisposeAsync();

        // Requests outside the loop still write replies, so the transport must stay open until they have ended.
        await _deferred.WaitForAllAsync();
        if (_peer.Caller is { } caller)
        {
            _hsm.Module.Logins.Detach(caller, isCutOff: _peer.EndReason is not null);
        }

        _memory.ReleaseFrameQuota();
        _exchange.Scratch.Wipe();
        _replies.Dispose();
        _hsm.Counters.CountClosed();
    }

    private async Task RunReadingLoopAsync()
    {
        _deadline.Arm("proof of an instance key", _hsm.Limits.ProofWithin);
        var singleRequestReads = 0; // Reads in a row with one request each. Many suggest a client with only one caller.
        while (await _socket.WaitAsync(mayPoll: singleRequestReads == SingleCallerReads))
        {
            var batchBytes = _hsm.Limits.GetBatchBytes(_socket) + Frames.PrefixSize;
            _input.MaxExpected = batchBytes;
            _replies.Output.MaxExpected = batchBytes;
            _socket.Read(_input, _memory.ReadLimit);
            var requests = await ServeInputAsync();
            singleRequestReads = requests == 1 ? Math.Min(singleRequestReads + 1, SingleCallerReads) : 0;
            if (_peer.EndReason is not null)
            {
                return;
            }

            if (_peer.Caller is not null)
            {
                await _memory.ReserveForFrameAsync(new(_input.Written));
                UpdateFrameDeadline(requests, hasPartialFrame: _input.Length > 0);
            }
        }
    }

    // Serves all complete frames, and returns their number. If too many requests run, it waits for one and continues.
    private async ValueTask<ulong> ServeInputAsync()
    {
        ulong requests = 0;
        while (true)
        {
            var progress = await ServeUntilFullAsync();
            requests += progress.Requests;
            if (progress.Requests > 0)
            {
                _memory.ReleaseFrameQuota();
            }

            if (!progress.IsFull)
            {
                return requests;
            }

            _socket.Closed.ThrowIfCancellationRequested();
            await _deferred.WaitForAnyAsync();
        }
    }

    // A frame must be complete within a time limit, which starts with its first byte. Idle connections have no time limit.
    private void UpdateFrameDeadline(ulong servedFrames, bool hasPartialFrame)
    {
        if (!hasPartialFrame)
        {
            _deadline.Disarm();
        }
        else if (servedFrames > 0 || !_deadline.IsArmed) // The partial frame is a new one.
        {
            _deadline.Arm("rest of a frame", _hsm.Limits.FrameWithin);
        }
    }

    private async ValueTask<Progress> ServeUntilFullAsync()
    {
        await _replies.TakeLockAsync(_stopping);
        try
        {
            var rest = new ReadOnlySequence<byte>(_input.Written);
            ulong requests = 0;
            var isFull = false;
            while (_peer.EndReason is null)
            {
                var fromThisFrame = rest;
                var maxFrame = _peer.Caller is null ? _hsm.Limits.FirstFrame : ProtocolLimits.Frame;
                if (!Frames.TryTake(ref rest, out var frame, maxFrame))
                {
                    break;
                }

                if (_peer.Caller is null)
                {
                    await CatchUpForTicketAsync(frame.First);
                }

                isFull = !TryServe(frame.First);
                if (isFull)
                {
                    rest = fromThisFrame; // Too many requests are running, so the frame stays in the input.
                    break;
                }

                requests++;
                if (_replies.IsBatchFull)
                {
                    await SendRepliesAsync();
                }
            }

            _input.RemoveFirst(_input.Length - (int)rest.Length);
            _hsm.Counters.CountRequests(requests);
            if (_replies.HasUnsent)
            {
                await SendRepliesAsync();
            }

            return new Progress(isFull, requests);
        }
        catch (WireFormatException) when (_replies.HasUnsent)
        {
            // Send the replies to the requests before the malformed frame now, after their events are logged. Otherwise, the next reply
            // from outside the loop would send them without waiting for the log.
            await SendRepliesAsync();
            throw;
        }
        finally
        {
            _exchange.Reader.Release();
            _replies.ReleaseLock();
        }
    }

    // Attach may present a login ticket from another HSM. That ticket may need a key or a user that this HSM has not
    // read from the store yet. So this HSM first catches up with the client.
    private async ValueTask CatchUpForTicketAsync(ReadOnlyMemory<byte> frame)
    {
        _exchange.Start(frame);
        var clientPosition = new Position(_exchange.Head.Epoch, _exchange.Head.Sequence);
        var ticket = _exchange.Head.Function == Function.Attach ? _exchange.Reader.Fields<AttachRequest>().Ticket : null;
        if (clientPosition > _hsm.Module.Position)
        {
            _ = await _hsm.Module.CatchUpAsync(clientPosition, _stopping);
        }

        await _hsm.Recovery.StopIfSupersededAsync(ticket ?? default, _stopping);
    }

    /// <returns>False if the limit on running requests is reached. Then the frame is served later.</returns>
    private bool TryServe(ReadOnlyMemory<byte> frame)
    {
        _exchange.Start(frame);
        var head = _exchange.Head;
        if (Functions.Find(head.Function) is not { } function)
        {
            _exchange.Refuse(UnknownFunction);
            return true;
        }

        if (IsHsm && head.Function is not (Function.Hello or Function.Attach or Function.CompareHeads or Function.GetHealth))
        {
            throw new WireFormatException($"{head.Function} by a client that shows the cluster's own certificate");
        }

        // Functions that only set up the connection are served on the loop, even if this HSM is behind the store.
        var isSetup = _peer.Caller is null || head.Function is Function.ConnectLocalSocket or Function.MoveToLocalSocket;
        var isEchoWithFullLog = !isSetup && head.Function == Function.Echo && !_hsm.Module.Audit.Admits;
        if (isEchoWithFullLog && _hsm.Redirection.RedirectEcho() is { } redirection)
        {
            _exchange.Refuse(redirection);
            return true;
        }

        var isCurrent = isSetup || _hsm.Module.IsCurrent(new Position(head.Epoch, head.Sequence));
        var replyBytes = function.GetMaxReplyBytes(_exchange);
        if (function.IsDeferred || !isCurrent || replyBytes > _hsm.Limits.SmallFrame)
        {
            return _deferred.TryStart(function, frame.Span, replyBytes);
        }

        if (replyBytes > 0)
        {
            _exchange.Start(frame); // GetMaxReplyBytes has read the fields, so start again.
        }

        // The thread's audit mark changes if this request logs an event that needs an fsync before the reply.
        // The client's other requests log on other threads, and must not delay this one.
        var auditMarkBefore = AuditRequests.MarkOfThread;
        try
        {
            var served = function.ServeAsync(_exchange, _stopping);
            Debug.Assert(served.IsCompletedSuccessfully, "an immediate function has answered when it returns");
            if (_exchange.MustCatchUp || _exchange.SlowKey is not null)
            {
                return _deferred.TryStart(function, frame.Span, replyBytes, _exchange.SlowKey);
            }
        }
        catch (Exception e) when (e is not WireFormatException)
        {
            Log.RequestFailed(_logger, _peer.Address, head.Id, head.Function, e);
            _exchange.Scratch.Wipe();
            _exchange.RefuseAfterFailure();
        }

        _repliesReportEvents |= AuditRequests.MarkOfThread != auditMarkBefore;
        return true;
    }

    private async ValueTask SendRepliesAsync()
    {
        await _replies.SendAsync(_repliesReportEvents ? _peer.Caller : null);
        _repliesReportEvents = false;
    }

    /// <param name="IsFull">Whether a frame must wait until running requests have ended.</param>
    private readonly record struct Progress(bool IsFull, ulong Requests);
}
