using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

// Writes records to the log's files in order, adds them to the hash chain, and switches from one segment to the next.
internal sealed class LogWriter : IDisposable
{
    private readonly AuditOptions _options;
    private readonly IAuditSigner _signer;
    private readonly LogDamage _damage;
    private readonly SegmentDirectory _directory;
    private readonly Action _segmentEnded;
    private readonly RecordQueue _queue;

    // All of these are guarded by _writing. Take it before the queue's gate. It is held during native calls on purpose, because the order
    // of the writes must be the order of the chain.
    private readonly Lock _writing = new();
    private readonly SegmentFiles _files;
    private LogChain _chain;
    private byte[] _unwritten = RecordQueue.NewBuffer();
    private int _unwrittenLength; // not 0 after a failed write: these bytes must be written first
    private long _unwrittenEnd;
    private long _written; // position in the appended data; also read without the lock
    private volatile bool _nextSegmentFailed; // the next segment could not be created
    private volatile bool _admitsOperations = true;

    /// <param name="signer">Its key is named in the opening record of each segment.</param>
    /// <param name="recovery">The end of the existing log. The new segment continues there.</param>
    /// <param name="storedHead">The newest head in the cluster's store. It can be newer than the end of the log on disk.</param>
    /// <param name="segmentEnded">Called when a segment is finished. It must not block.</param>
    public LogWriter(
        AuditOptions options,
        IAuditSigner signer,
        SegmentDirectory directory,
        LogDamage damage,
        LogRecovery recovery,
        AuditHead? storedHead,
        Action segmentEnded
    )
    {
        _options = options;
        _signer = signer;
        _directory = directory;
        _damage = damage;
        _segmentEnded = segmentEnded;
        Reboot = Math.Max(recovery.Reboot, storedHead?.Reboot ?? 0) + 1;
        _queue = new RecordQueue(options, Math.Max(recovery.Sequence, storedHead?.Sequence ?? 0));
        _files = new SegmentFiles(options.Directory, directory, damage, recovery.Segment + 1);
        _chain = new LogChain(recovery.Chain);
        lock (_writing)
        {
            lock (_queue.Gate)
            {
                WriteOpeningRecord(recovery.Chain);
            }
        }
    }

    /// <summary>Number of times that the log has been opened.</summary>
    public uint Reboot { get; }

    public bool AdmitsOperations => _admitsOperations;

    /// <summary>Whether the log's capacity prevents the next segment. False if only the disk lacks the space.</summary>
    public bool IsAtLimit
    {
        get
        {
            lock (_writing)
            {
                return _nextSegmentFailed && _directory.IsAtLimit(_files.Current.Room);
            }
        }
    }

    /// <summary>Number of bytes that were appended since the start.</summary>
    public long Appended => _queue.Appended;

    public ulong LastSequence => _queue.LastSequence;

    /// <summary>Number of the open segment, and how many of its bytes are in the kernel.</summary>
    public (uint Number, long Written) Current
    {
        get
        {
            lock (_writing)
            {
                return (_files.Current.Number, _files.Position);
            }
        }
    }

    public LogUsage ReadUsage()
    {
        lock (_writing)
        {
            lock (_queue.Gate)
            {
                var used = _directory.ClosedBytes + _queue.Room.Taken;
                var ofCapacity = (double)used / _options.Capacity;

                // Without a next segment, the open one can fill up before the capacity is reached.
                var fraction = _nextSegmentFailed ? Math.Max(ofCapacity, _queue.Room.Fraction) : ofCapacity;
                return new LogUsage(
                    _queue.LastSequence,
                    _files.Current.Number,
                    used,
                    fraction,
                    _queue.Room.IsFull,
                    _queue.Unlogged,
                    _files.Writes,
                    _files.Failure
                );
            }
        }
    }

    /// <summary>Reserves space for a request's events. Returns null if there is none for this claim.</summary>
    public EventRoom? Reserve(RoomClaim claim, int textBytes)
    {
        if (_options.WhenFull == AuditFull.Continue)
        {
            return EventRoom.Unneeded;
        }

        if (TryReserve(claim, textBytes) is { } room)
        {
            return room;
        }

        if (_nextSegmentFailed)
        {
            return null;
        }

        PrepareNextSegment(); // The background loop has not yet tried to create the next segment.
        return TryReserve(claim, textBytes);
    }

    public void Release(int textBytes)
    {
        lock (_queue.Gate)
        {
            _queue.Room.Release(textBytes);
        }
    }

    public void SetNearlyFull(bool isNearlyFull)
    {
        lock (_queue.Gate)
        {
            _queue.Counted.IsNearlyFull = isNearlyFull;
        }
    }

    /// <summary>Logs how many events were only counted, if any were.</summary>
    public void AppendSummary()
    {
        string summary;
        lock (_queue.Gate)
        {
            summary = _queue.Counted.TakeSummary();
        }

        foreach (var part in EventText.Split(summary))
        {
            Append(AuditEvent.OfHsm(AuditOperation.AuditSummary, part));
        }
    }

    /// <summary>Queues an event, and makes room if needed. Returns the log's position after the event.</summary>
    /// <exception cref="AuditFailedException">There is no space, not even in the reserve.</exception>
    public long Append(in AuditEvent e)
    {
        var time = AuditTime.ToMicroseconds(_options.Clock.GetUtcNow());
        while (true)
        {
            var end = _queue.TryAppend(e, time, out var needsNextSegment);
            if (needsNextSegment)
            {
                PrepareNextSegment(); // normally the background loop has done this already
            }

            if (end is { } appended)
            {
                return appended;
            }

            if (TryMakeRoom())
            {
                continue;
            }

            if (_options.WhenFull == AuditFull.Continue)
            {
                return _queue.CountUnlogged();
            }

            throw new AuditFailedException("the audit log is full") { LacksRoom = true };
        }
    }

    /// <summary>Appends a record that is not an event. This is rare, so it may allocate memory.</summary>
    public long Append(RecordQueue.Encoder encode)
    {
        while (true)
        {
            if (_queue.TryAppend(encode) is { } end)
            {
                return end;
            }

            if (!TryMakeRoom())
            {
                throw new AuditFailedException("the audit log is full") { LacksRoom = true };
            }
        }
    }

    /// <summary>Writes a record with the value of the hash chain, which is then signed as a head.</summary>
    public MarkRecord WriteMark()
    {
        var time = _options.Clock.GetUtcNow();
        Append((to, sequence) => RecordWriter.Mark(to, sequence, time));
        Flush();
        lock (_writing)
        {
            return _chain.LastMark ?? throw new AuditFailedException("the mark of a head was not written");
        }
    }

    /// <summary>Writes all appended events to the kernel.</summary>
    /// <exception cref="AuditFailedException">The log can't be written.</exception>
    public void Flush()
    {
        var target = Appended;
        if (Volatile.Read(ref _written) >= target)
        {
            return; // another thread has already written it
        }

        lock (_writing)
        {
            while (_written < target)
            {
                WriteQueuedRecords();
            }
        }
    }

    /// <summary>Fsyncs all appended records, and returns the durable position. Only for the fsync thread.</summary>
    public long MakeDurable()
    {
        _damage.ThrowIfFound(); // after a failed fsync, the next one succeeds although the data is lost
        Flush();
        LogSegment[] retired;
        LogSegment current;
        long durableEnd;
        lock (_writing)
        {
            retired = _files.Retired;
            current = _files.Current;
            durableEnd = _written;
        }

        try
        {
            foreach (var segment in (LogSegment[])[.. retired, current])
            {
                DiskSync.Data(segment.File, segment.Path);
            }
        }
        catch (SyncFailedException e)
        {
            _damage.Report(e.Message);
            throw;
        }

        lock (_writing)
        {
            _files.Close(retired);
        }

        return durableEnd;
    }

    /// <summary>Reserves the next segment. If that fails, the log is full when the open segment is.</summary>
    public void PrepareNextSegment()
    {
        // Do this before taking the lock, so that other threads can still write to the open segment while the disk is slow.
        _nextSegmentFailed = !_files.PrepareNext();
        lock (_writing)
        {
            lock (_queue.Gate)
            {
                _queue.Room.SetHasNextSegment(_files.HasNext);
                UpdateAdmission();
            }
        }
    }

    /// <summary>Adds the next segment even beyond the log's capacity. Only for events whose old segment is deleted next.</summary>
    /// <remarks>It does so when half of the open segment is used, so that these events never make the log refuse operations.</remarks>
    /// <exception cref="AuditFailedException">The disk is full.</exception>
    public void RequireRoomBeyondCapacity()
    {
        lock (_queue.Gate)
        {
            if (_files.HasNext || _queue.Room.Fraction < 0.5)
            {
                return;
            }
        }

        if (!_files.PrepareNext(bytesInUse: -_directory.ClosedBytes)) // as if the log were empty
        {
            throw new AuditFailedException("the disk has no space to keep the changes of the oldest segment") { LacksRoom = true };
        }

        PrepareNextSegment();
    }

    /// <summary>Reports damage if the open file was moved or truncated.</summary>
    public void CheckFile()
    {
        string? damage;
        lock (_writing)
        {
            damage = _files.Current.FindDamage(_files.Position);
        }

        if (damage is not null)
        {
            _damage.Report(damage);
        }
    }

    public void Dispose() => _files.Dispose();

    private EventRoom? TryReserve(RoomClaim claim, int textBytes)
    {
        lock (_queue.Gate)
        {
            return _files.Failure is null && _queue.Room.TryReserve(claim, textBytes) ? new(this, textBytes) : null;
        }
    }

    // Makes space by writing the buffer, or by switching to the next segment. Returns false if there is no next segment.
    private bool TryMakeRoom()
    {
        lock (_writing)
        {
            while (true)
            {
                WriteQueuedRecords();
                lock (_queue.Gate)
                {
                    if (_queue.HasRoom)
                    {
                        return true;
                    }

                    // If other threads have queued more records meanwhile, the loop writes those first.
                    if (_queue.IsEmpty)
                    {
                        return TryRotate();
                    }
                }
            }
        }
    }

    // Call it with _writing held. Takes the queued records, adds them to the hash chain and writes them to the kernel.
    private void WriteQueuedRecords()
    {
        // Take new records only if _unwritten is empty. It still has the old ones if the last write has failed.
        if (_unwrittenLength == 0)
        {
            (_unwritten, _unwrittenLength, _unwrittenEnd) = _queue.SwapBuffer(_unwritten);
            _chain.Extend(_unwritten.AsSpan(0, _unwrittenLength));
        }

        if (_unwrittenLength > 0)
        {
            Write(_unwritten.AsSpan(0, _unwrittenLength));
            _unwrittenLength = 0;
        }

        Volatile.Write(ref _written, _unwrittenEnd);
    }

    // Call it with _writing held.
    private void Write(ReadOnlySpan<byte> bytes)
    {
        var hadFailed = _files.Failure is not null;
        try
        {
            _files.Write(bytes);
        }
        catch (AuditFailedException) when (_files.Failure is not null)
        {
            // Refuse operations until a write works again, unless the settings allow unlogged operations.
            _admitsOperations = _options.WhenFull == AuditFull.Continue;
            throw;
        }

        if (hadFailed)
        {
            lock (_queue.Gate)
            {
                UpdateAdmission();
            }
        }
    }

    // Ends the segment and starts the next one; false if there is none. Needs both locks and empty buffers.
    private bool TryRotate()
    {
        if (!_files.PrepareNext(_queue.Room.Taken))
        {
            return false;
        }

        var record = new byte[RecordLayout.MaxSize];
        var length = RecordWriter.Closing(record, new ClosingRecord(Stopped: false, _options.Clock.GetUtcNow()));
        var closing = record.AsSpan(0, length);
        var chain = new LogChain(_chain.Value);
        chain.Extend(closing);
        Write(closing);
        _files.SwitchToNext();
        WriteOpeningRecord(chain.Value);
        _segmentEnded();
        return true;
    }

    // Writes the first bytes of a segment. Call it with both locks held.
    private void WriteOpeningRecord(AuditDigest previousChain)
    {
        var bytes = new byte[RecordLayout.Magic.Length + RecordLayout.MaxSize];
        RecordLayout.Magic.CopyTo(bytes);
        var opening = new OpeningRecord(
            RecordLayout.Version,
            _files.Current.Number,
            Reboot,
            _queue.LastSequence + 1,
            _options.Clock.GetUtcNow(),
            previousChain,
            _signer.PublicKeySha256,
            _options.HostBoot,
            _options.Cluster,
            _options.Hsm
        );
        var length = RecordWriter.Opening(bytes.AsSpan(RecordLayout.Magic.Length), opening);
        _chain = new LogChain(previousChain);
        _chain.Extend(bytes.AsSpan(RecordLayout.Magic.Length, length));
        Write(bytes.AsSpan(0, RecordLayout.Magic.Length + length));
        _queue.BeginSegment(_files.Position, _files.Current.Room, _files.HasNext);
        UpdateAdmission();
    }

    // Call it with the queue's gate held.
    private void UpdateAdmission() => _admitsOperations = _options.WhenFull == AuditFull.Continue || (!_queue.Room.IsFull && _files.Failure is null);
}
