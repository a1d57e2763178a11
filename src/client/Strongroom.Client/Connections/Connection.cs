using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Connections;

/// <summary>
/// One connection for any number of simultaneous requests. Requests that are made at the same time are sent in one write. Replies may
/// arrive in any order and are matched by id.
/// </summary>
internal sealed class Connection : IAsyncDisposable
{
    private readonly Stream _stream;
    private readonly string _peer;
    private readonly Outbox _outbox;
    private readonly SeenPosition _seen;
    private readonly PipeReader _input;
    private readonly ConcurrentDictionary<ulong, PendingCall> _pending = new();
    private readonly ReplyDeadlines _deadlines;
    private readonly CancellationTokenSource _closed = new();
    private readonly Task _reading;

    private int _calls;
    private int _load;
    private int _reads;
    private long _silenceTicks;

    // When the last data arrived. From Environment.TickCount64.
    private long _heardAt = Environment.TickCount64;
    private volatile bool _isRetired;
    private volatile Exception? _breakCause;

    /// <param name="stream">The connection owns it from now on.</param>
    /// <param name="peer">The peer's address, for messages.</param>
    /// <param name="seen">Shared by all connections of a client.</param>
    /// <param name="hasOwnThread">Whether <see cref="OwnThreads"/> read and write, with blocking calls.</param>
    public Connection(Stream stream, string peer, SeenPosition seen, bool hasOwnThread = false)
    {
        _stream = stream;
        _peer = peer;
        _seen = seen;
        _input = PipeReader.Create(hasOwnThread ? new OwnThreadReads(stream) : stream, new StreamPipeReaderOptions(bufferSize: 16384, leaveOpen: true));
        _outbox = new(stream, hasOwnThread, Break, _closed.Token);
        _deadlines = new(_pending, hasOwnThread ? OwnTimers.Shared : TimeProvider.System);
        _closed.Token.UnsafeRegister(_ => _deadlines.Dispose(), null);

        // Closing must release the stream, because nobody calls DisposeAsync for a retired or broken connection.
        // The callbacks run in reverse order, so ShutDown runs before Dispose.
        _closed.Token.UnsafeRegister(_ => stream.Dispose(), null);
        if (hasOwnThread && stream is TlsSocketStream blocking)
        {
            _closed.Token.UnsafeRegister(_ => blocking.ShutDown(), null);
            stream.WriteTimeout = (int)Outbox.WriteWithin.TotalMilliseconds;
        }

        _reading = hasOwnThread ? OwnThreads.RunInContext(() => OwnThreads.Start(ReadAsync)) : Task.Run(ReadAsync);
    }

    public bool IsOpen => _breakCause is null;

    /// <summary>Whether the connection may get further calls.</summary>
    public bool IsUsable => IsOpen && !_isRetired && Visit is { IsCurrent: true };

    /// <summary>Cancelled when the connection ends.</summary>
    public CancellationToken Closed => _closed.Token;

    public KnownHsm? Hsm { get; init; }

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The version of the protocol, after Hello.</summary>
    public ulong Version => _outbox.Version;

    // These four properties are set before the connection gets calls of the program.
    public HsmVisit? Visit { get; set; }

    public Lane Lane { get; set; }

    /// <summary>The ticket that the HSM refused when this connection was attached, or null.</summary>
    public LoginTicket? RefusedTicket { get; set; }

    /// <summary>Called when a call begins while no other one is pending.</summary>
    public Action? OnFirstCall { get; set; }

    public int PendingCalls => Volatile.Read(ref _calls);

    /// <summary>Like <see cref="PendingCalls"/>, without the client's own calls.</summary>
    public int Load => Volatile.Read(ref _load);

    /// <summary>Changes whenever data arrives.</summary>
    public int ReadCount => Volatile.Read(ref _reads);

    public TimeSpan SinceHeard => TimeSpan.FromMilliseconds(Environment.TickCount64 - Volatile.Read(ref _heardAt));

    /// <summary>How long calls have been waiting while no data arrived, as counted by <see cref="SilenceWatch"/>.</summary>
    public TimeSpan Silence => TimeSpan.FromTicks(Volatile.Read(ref _silenceTicks));

    /// <summary>How many bytes were sent since data last arrived.</summary>
    public long UnansweredBytes => _outbox.UnansweredBytes;

    /// <summary>Sends Hello, which must be the first request. The connection then uses the version that the HSM has chosen.</summary>
    /// <exception cref="HsmRefusedException">The HSM or this client is too old for the other.</exception>
    public async Task<HelloReply> GreetAsync(ulong id, ReadOnlyMemory<byte> instanceKey, string client, TimeSpan within, CancellationToken cancel)
    {
        try
        {
            var hello = await CallAsync<HelloRequest, HelloReply>(id, new(ProtocolLimits.Versions.ToArray(), instanceKey, client), within, cancel).InContext();
            _outbox.Version = hello.Version;
            return hello;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported)
        {
            throw new HsmRefusedException("Hello", refusal.Rv, $"the HSM at {_peer} is too old for this client. Upgrade it to Strongroom 0.11.0 or later");
        }
    }

    /// <summary>Sends a request, and waits for its reply for at most <paramref name="within"/>.</summary>
    /// <param name="id">Unique among the pending calls. A repeated request keeps it, so the HSM recognises it.</param>
    /// <exception cref="HsmRefusedException">The HSM refused the request, or it is too long to be sent.</exception>
    /// <exception cref="HsmBehindException">The HSM must first read newer changes of the cluster.</exception>
    /// <exception cref="HsmUnreachableException">No reply arrived in time, or the connection broke.</exception>
    public async Task<TReply> CallAsync<TRequest, TReply>(
        ulong id,
        TRequest request,
        TimeSpan within,
        CancellationToken cancel,
        CallKind kind = CallKind.Upkeep
    )
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        cancel.ThrowIfCancellationRequested();
        var call = new PendingCall<TReply>(TRequest.Function) { Kind = kind, DueAt = ReplyDeadlines.DueAfter(within) };
        _pending[id] = call;
        if (Interlocked.Increment(ref _calls) == 1)
        {
            Volatile.Write(ref _silenceTicks, 0);
            OnFirstCall?.Invoke();
        }

        var addedLoad = kind == CallKind.Upkeep ? 0 : 1;
        Interlocked.Add(ref _load, addedLoad);
        try
        {
            if (_breakCause is { } broken)
            {
                throw new HsmUnreachableException($"{_peer}: {broken.Message}", mayHaveTakenEffect: false, broken);
            }

            // Retire may be closing the connection right now.
            if (_isRetired && kind != CallKind.Upkeep)
            {
                throw new HsmUnreachableException($"{_peer}: the connection was replaced", mayHaveTakenEffect: false);
            }

            // Only calls that any HSM can serve are used to measure this HSM's speed. For other calls, inFlight is 0.
            var isTimed = kind == CallKind.Anywhere;
            var sentAt = isTimed ? Stopwatch.GetTimestamp() : 0;
            var inFlight = isTimed ? Hsm!.Connections.Load : 0;
            _outbox.Send<TRequest, TReply>(id, _seen.Newest, request);
            _deadlines.Watch(call);
            using var cancelling = call.CancelWith(cancel);
            var reply = await call.Task.InContext();
            if (inFlight > 0)
            {
                Hsm!.Pace.Record(Stopwatch.GetElapsedTime(sentAt), inFlight);
            }

            return reply;
        }
        catch (TimeoutException e)
        {
            throw new HsmUnreachableException($"{_peer}: no answer to {TRequest.Function} within {within.TotalSeconds:0} s", mayHaveTakenEffect: true, e);
        }
        finally
        {
            _pending.TryRemove(id, out _);
            Interlocked.Add(ref _load, -addedLoad);
            if (Interlocked.Decrement(ref _calls) == 0 && _isRetired)
            {
                Close();
            }
        }
    }

    /// <summary>Fails the pending calls as unreachable, because the HSM no longer answers.</summary>
    public void GiveUp(string cause) => Break(new IOException(cause));

    public void GiveUp(OutageException cause) => Break(cause);

    /// <summary>Fails only the calls that another HSM can serve.</summary>
    public void GiveUpStatelessCalls(string cause) => FailPendingCalls(call => call.Kind == CallKind.Anywhere, new IOException(cause));

    /// <summary>Adds time to <see cref="Silence"/> if calls are waiting, and returns the sum.</summary>
    public TimeSpan AddSilence(TimeSpan passed) => PendingCalls == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(Interlocked.Add(ref _silenceTicks, passed.Ticks));

    /// <summary>Closes the connection when all pending calls have ended.</summary>
    public void Retire()
    {
        _isRetired = true;
        Interlocked.MemoryBarrier(); // A call that ends now either sees the flag, or is no longer counted below.
        if (PendingCalls == 0)
        {
            Close();
        }
    }

    // _closed is not disposed, because calls may still use its token. It has no handle and no timer.
    public async ValueTask DisposeAsync()
    {
        Close();
        await _stream.DisposeAsync().InContext();
        await _reading.InContext();
    }

    private void Close() => Break(new ObjectDisposedException(nameof(Connection), "the connection was closed"));

    private async Task ReadAsync()
    {
        var reader = new FrameReader();
        try
        {
            while (true)
            {
                var result = await _input.ReadAsync(_closed.Token).InContext();
                var received = result.Buffer;
                Volatile.Write(ref _heardAt, Environment.TickCount64);
                Volatile.Write(ref _silenceTicks, 0);
                _outbox.ResetUnansweredBytes();
                Interlocked.Increment(ref _reads);
                DeliverReplies(reader, ref received);
                _input.AdvanceTo(received.Start, received.End);
                if (result.IsCompleted)
                {
                    throw new IOException("the HSM closed the connection");
                }
            }
        }
        catch (Exception e)
        {
            Break(e);
        }
    }

    private void DeliverReplies(FrameReader reader, ref ReadOnlySequence<byte> received)
    {
        // Delay new requests until all these replies are delivered, so that the woken callers share one write.
        BlockedCaller.WakerOfThread = _outbox;
        _outbox.Waking();
        try
        {
            while (Frames.TryTake(ref received, out var frame))
            {
                // The byte strings of a reply are slices of this array, so each frame needs its own array.
                Dispatch(reader, frame.ToArray());
                foreach (var part in frame)
                {
                    CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(part).Span);
                }
            }
        }
        finally
        {
            BlockedCaller.WakerOfThread = null;
            _outbox.EndDelivery();
        }
    }

    private void Dispatch(FrameReader reader, byte[] frame)
    {
        var head = reader.Reply(frame);
        _seen.Advance(head.Epoch, head.Sequence);

        // If the id is unknown, the caller has stopped waiting.
        if (!_pending.TryRemove(head.Id, out var call))
        {
            CryptographicOperations.ZeroMemory(frame);
            return;
        }

        try
        {
            call.Complete(reader, head);
        }
        catch (WireFormatException e)
        {
            call.Fail(e);
            throw;
        }
    }

    private void Break(Exception cause)
    {
        // Only the first cause counts. Closing cancels the reading loop, which then calls this method again.
        if (Interlocked.CompareExchange(ref _breakCause, cause, null) is not null)
        {
            return;
        }

        // A TCP reset discards unsent requests. They must not reach the HSM after they were repeated elsewhere.
        if (PendingCalls > 0 || UnansweredBytes > 0)
        {
            (_stream as TlsSocketStream)?.Reset();
        }

        var lostCalls = Load;
        _closed.Cancel();
        FailPendingCalls(_ => true, cause);
        if (lostCalls > 0 && cause is not ObjectDisposedException)
        {
            Telemetry.LostConnections.Add(1);
            Logger.ConnectionLost(_peer, lostCalls, cause.Message);
        }
    }

    private void FailPendingCalls(Func<PendingCall, bool> shouldFail, Exception cause)
    {
        foreach (var entry in _pending.ToArray())
        {
            if (shouldFail(entry.Value) && _pending.TryRemove(entry))
            {
                entry.Value.Fail(new HsmUnreachableException($"{_peer}: {cause.Message}", mayHaveTakenEffect: true, cause));
            }
        }
    }
}
