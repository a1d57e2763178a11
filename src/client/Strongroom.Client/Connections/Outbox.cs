using System.Runtime.InteropServices;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Connections;

/// <summary>Writes the requests of one connection. Requests that are made at the same time share a write. Thread-safe.</summary>
/// <param name="hasOwnThread">Whether <see cref="OwnThreads"/> and blocking callers write, with blocking calls.</param>
/// <param name="fail">Called if a write fails. Nothing is written afterwards.</param>
internal sealed class Outbox(Stream stream, bool hasOwnThread, Action<Exception> fail, CancellationToken closed) : BlockedCaller.IWaker
{
    /// <summary>If the peer accepts no bytes for so long, the connection is lost. Each call has its own shorter limit.</summary>
    public static readonly TimeSpan WriteWithin = TimeSpan.FromSeconds(60);

    // So many bytes usually fit into the socket's buffer.
    private const int FewBytes = 8 << 10;

    // So many requests don't wait for callers that are waking up. With larger batches, the client and the HSM would work in turn.
    private const int FullBatch = 3;

    // Guards the writer, the checker, both buffers, _isSending and both counts. Never held during a write.
    private readonly object _lock = new();
    private readonly FrameWriter _writer = new();
    private readonly FrameReader _checker = new();
    private FrameBuffer _next = new();
    private FrameBuffer _underWay = new();
    private bool _isSending;
    private int _wakingCallers;
    private int _queuedRequests;
    private long _unansweredBytes;

    /// <summary>How many bytes were sent since <see cref="ResetUnansweredBytes"/>.</summary>
    public long UnansweredBytes => Volatile.Read(ref _unansweredBytes);

    /// <summary>The connection's version of the protocol. It is set after Hello, before any other request.</summary>
    public ulong Version
    {
        get => _writer.Version;
        set => _writer.Version = _checker.Version = value;
    }

    public void ResetUnansweredBytes() => Volatile.Write(ref _unansweredBytes, 0);

    /// <exception cref="HsmRefusedException">The request is too long.</exception>
    public void Send<TRequest, TReply>(ulong id, (ulong Epoch, ulong Sequence) seen, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        using (new FirmLock(_lock))
        {
            Append<TRequest, TReply>(id, seen.Epoch, seen.Sequence, request);
            _queuedRequests++;
            if (!TryBeginSending())
            {
                return;
            }
        }

        StartSending(onThisThread: OwnThreads.IsBlockingCaller);
    }

    /// <summary>Delays sending while a blocked caller wakes up, so that its next request joins the batch.</summary>
    public void Waking()
    {
        if (hasOwnThread)
        {
            using (new FirmLock(_lock))
            {
                _wakingCallers++;
            }
        }
    }

    /// <summary>Sends the requests that were delayed while this caller woke up.</summary>
    public void Awake()
    {
        if (CountDownWakeUp())
        {
            _ = SendAllAsync(onlyFewBytes: true); // A large write could block the caller, which already has its reply.
        }
    }

    /// <summary>Sends the delayed requests on another thread, because the reading loop must not block.</summary>
    /// <remarks>If that loop stopped reading, the HSM could block on its own write.</remarks>
    public void EndDelivery()
    {
        if (CountDownWakeUp())
        {
            StartSending(onThisThread: false);
        }
    }

    // Undoes one call of Waking. Returns whether the caller must now send the delayed requests.
    private bool CountDownWakeUp()
    {
        if (!hasOwnThread)
        {
            return false;
        }

        using (new FirmLock(_lock))
        {
            _wakingCallers--;
            return TryBeginSending();
        }
    }

    // Returns whether this thread must send now. Requests wait for waking callers, unless the batch is full.
    private bool TryBeginSending()
    {
        var isBatchReady = _wakingCallers == 0 || _queuedRequests >= FullBatch;
        var isDue = !_isSending && isBatchReady && !_next.Written.IsEmpty;
        _isSending |= isDue;
        return isDue;
    }

    private void StartSending(bool onThisThread)
    {
        if (onThisThread)
        {
            _ = SendAllAsync();
        }
        else if (hasOwnThread)
        {
            OwnThreads.Queue(static outbox => _ = ((Outbox)outbox!).SendAllAsync(), this);
        }
        else
        {
            // The global queue lets other waiting work run first. That work may add more frames to the same write.
            ThreadPool.UnsafeQueueUserWorkItem(static outbox => _ = outbox.SendAllAsync(), this, preferLocal: false);
        }
    }

    // Parses each new frame as the HSM will, to check its limits. The HSM closes the connection for a frame that is
    // too long, which would fail all other calls on that connection too.
    private void Append<TRequest, TReply>(ulong id, ulong epoch, ulong sequence, in TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var frameStart = _next.Written.Length;
        try
        {
            _writer.Request<TRequest, TReply>(_next, id, epoch, sequence, request);
            _checker.Request(_next.Written[(frameStart + Frames.PrefixSize)..]);
            _checker.Fields<TRequest>();
        }
        catch (WireFormatException tooLong)
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(_next.Written[frameStart..]).Span);
            _next.Advance(frameStart - _next.Written.Length); // A negative count removes the frame.
            throw new HsmRefusedException(TRequest.Function.ToString(), Ckr.ArgumentsBad, $"the request is too long and was not sent ({tooLong.Message})");
        }
    }

    // Writes until no frame is left. Frames that are added during a write are sent together in the next one.
    private async Task SendAllAsync(bool onlyFewBytes = false)
    {
        while (true)
        {
            using (new FirmLock(_lock))
            {
                _isSending = false; // TryBeginSending sets it again if more frames are due.
                if (!TryBeginSending())
                {
                    return;
                }

                if (onlyFewBytes && UnansweredBytes + _next.Written.Length > FewBytes)
                {
                    break; // The write could block, so another thread takes over below.
                }

                (_next, _underWay) = (_underWay, _next);
                _queuedRequests = 0;
                Interlocked.Add(ref _unansweredBytes, _underWay.Written.Length);
            }

            try
            {
                if (hasOwnThread)
                {
                    stream.Write(_underWay.Written.Span);
                    continue;
                }

                // A partly written frame would corrupt the connection. So callers can't cancel the write.
                using var deadline = CancellationTokenSource.CreateLinkedTokenSource(closed);
                deadline.CancelAfter(WriteWithin);
                await stream.WriteAsync(_underWay.Written, deadline.Token).InContext();
            }
            catch (Exception e)
            {
                // Nobody awaits this task, so report the failure here. _isSending stays true, so that nothing more is written.
                fail(e);
                return;
            }
            finally
            {
                _underWay.Wipe();
            }
        }

        StartSending(onThisThread: false);
    }
}
