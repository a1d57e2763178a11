using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The newest requests of a session, or those of an instance that belong to no session, with their replies. A client that has lost a reply
/// repeats the request with the same id, and gets the first reply. Keeping only the last one is not enough, because the threads of a
/// .NET program share a session.
/// </summary>
public sealed class KeptReplies
{
    // Replies up to this length are kept even without room: handles, tickets and refusals.
    private const int ShortReply = 640;
    private const int BytesOfEntry = 128;

    // The parts of an operation usually have the same length, apart from a block or a tag.
    private const int SpareBytes = 64;
    private const int SweepsOfSecret = 2;
    private const int SweepsOfChange = 20;

    private readonly Tally _bytes;
    private readonly int _minCount;
    private readonly int _maxCount;

    // Guards the fields below and the entries.
    private readonly Lock _lock = new();

    // In the order of arrival.
    private readonly List<KeptReply> _replies = [];
    private KeptReply? _secretReply;
    private ulong _highestRequest;
    private ulong _lastPart;
    private bool _isClosed;

    /// <param name="minCount">How many replies are kept while the HSM has little room for them.</param>
    internal KeptReplies(Tally bytes, int minCount, int maxCount)
    {
        _bytes = bytes;
        _minCount = minCount;
        _maxCount = maxCount;
    }

    /// <summary>Returns null if the request is a repetition. Otherwise the caller executes it, and must then call <see cref="End"/>.</summary>
    public KeptReply? TryBegin(ulong request, ulong function, ReplyKind kind)
    {
        lock (_lock)
        {
            KeptReply? earlier = Find(request, function);
            if (earlier is { IsFinal: true } || IsOutdatedPart(request, kind))
            {
                return null;
            }

            Remove(earlier);
            var reply = new KeptReply(this, request, function, kind);
            _highestRequest = Math.Max(_highestRequest, request);
            if (!_isClosed)
            {
                _replies.Add(reply);
            }

            return reply;
        }
    }

    /// <summary>Whether this part of a multi-part operation, or a later part, was already processed.</summary>
    public bool IsOutdatedPart(ulong request, ReplyKind kind)
    {
        lock (_lock)
        {
            return kind == ReplyKind.Part && request <= _lastPart;
        }
    }

    /// <summary>Keeps a copy of the reply, and wakes any repeated request that waits for it.</summary>
    /// <param name="frame">Empty if there is no reply to keep.</param>
    /// <param name="isFinal">True if a repeated request gets this reply. False if it must run again.</param>
    public void End(KeptReply reply, ReadOnlySpan<byte> frame, bool isFinal)
    {
        lock (_lock)
        {
            reply.Ended?.TrySetResult();
            reply.IsFinal = isFinal;
            if (isFinal && reply.Kind == ReplyKind.Part)
            {
                _lastPart = Math.Max(_lastPart, reply.Request);
            }

            // The entry is no longer in the list if its login or session has ended meanwhile.
            if (frame.IsEmpty || _replies.LastIndexOf(reply) < 0 || !TryMakeRoom(reply, frame.Length))
            {
                Remove(reply);
                return;
            }

            frame.CopyTo(reply.Buffer);
            reply.Length = frame.Length;
            _secretReply = reply.IsSecret ? reply : _secretReply;
            RemoveOldest(reply);
        }
    }

    /// <summary>Waits until the request has ended, and writes its reply. Returns false if there is none.</summary>
    /// <param name="function">The function that the client repeats. Only a final reply of that function is written.
    /// If null, any reply without a secret is written.</param>
    public async ValueTask<bool> TryReplayAsync(ulong request, ulong? function, IBufferWriter<byte> output, CancellationToken cancel)
    {
        // Find the entry again after each wait, because the request may have ended without keeping its reply.
        while (true)
        {
            Task ended;
            lock (_lock)
            {
                KeptReply? reply = Find(request, function);
                bool mayReplay = function is null ? reply is { IsSecret: false } : reply is { IsFinal: true };
                if (reply is null || !mayReplay)
                {
                    return false;
                }

                if (!reply.IsRunning)
                {
                    output.Write(reply.Buffer.AsSpan(0, reply.Length));
                    return true;
                }

                reply.Ended ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
                ended = reply.Ended.Task;
            }

            await ended.WaitAsync(cancel);
        }
    }

    /// <summary>Ages the ended replies, and removes expired ones. The Sweeper calls this every 30 seconds.</summary>
    internal void ExpireOld() =>
        RemoveWhere(reply =>
        {
            int maxSweeps = reply.IsSecret ? SweepsOfSecret : SweepsOfChange;
            return !reply.IsRunning && ++reply.Sweeps >= maxSweeps;
        });

    internal void ForgetSecrets() => RemoveWhere(reply => reply.IsSecret);

    internal void ForgetAll() => RemoveWhere(_ => true);

    /// <summary>Forgets all replies, and keeps no further ones.</summary>
    internal void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            ForgetAll();
        }
    }

    // Returns the newest entry of a request. A null function matches any function.
    private KeptReply? Find(ulong request, ulong? function)
    {
        if (request > _highestRequest)
        {
            return null;
        }

        for (int at = _replies.Count - 1; at >= 0; at--)
        {
            if (_replies[at].Request == request && (function is null || _replies[at].Function == function))
            {
                return _replies[at];
            }
        }

        return null;
    }

    // Gives the reply a buffer. Only one secret reply is kept: a new one removes the former, and may reuse its buffer.
    private bool TryMakeRoom(KeptReply reply, int length)
    {
        KeptReply? former = reply.IsSecret ? _secretReply : null;
        if (former is not null && former.Buffer.Length >= length)
        {
            reply.Buffer = former.Buffer;
            reply.Charged = former.Charged;
            former.Charged = 0;
            Remove(former);
            return true;
        }

        Remove(former);
        int size = reply.IsSecret ? length + SpareBytes : length;
        bool hasRoom = _bytes.TryAdd(size + BytesOfEntry);
        reply.Charged = hasRoom ? size + BytesOfEntry : 0;
        if (!hasRoom && length > ShortReply) // Short replies are kept even without room.
        {
            return false;
        }

        reply.Buffer = GC.AllocateUninitializedArray<byte>(size, pinned: reply.IsSecret);
        return true;
    }

    // Removes the oldest replies above the limit, except running and secret ones.
    private void RemoveOldest(KeptReply newest)
    {
        // Keep fewer replies once a quarter of their memory is used. The rest is reserved for multi-part output.
        int keptCount = _bytes.Count > SessionLimits.KeptOutput / 4 ? _minCount : _maxCount;
        for (int at = _replies.Count - keptCount - 1; at >= 0; at--)
        {
            KeptReply reply = _replies[at];
            if (!reply.IsRunning && !reply.IsSecret && reply != newest)
            {
                Remove(reply);
            }
        }
    }

    private void RemoveWhere(Func<KeptReply, bool> isRemoved)
    {
        lock (_lock)
        {
            for (int at = _replies.Count - 1; at >= 0; at--)
            {
                if (isRemoved(_replies[at]))
                {
                    Remove(_replies[at]);
                }
            }
        }
    }

    private void Remove(KeptReply? reply)
    {
        if (reply is not null && _replies.Remove(reply))
        {
            CryptographicOperations.ZeroMemory(reply.Buffer.AsSpan(0, reply.Length));
            _bytes.Subtract(reply.Charged);
            _secretReply = _secretReply == reply ? null : _secretReply;
        }
    }
}
