using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

// Numbers and encodes records, and keeps them until the next write. Adding a record needs no system call and no memory allocation. It holds
// the lock only while about 100 bytes are copied.
internal sealed class RecordQueue(AuditOptions options, ulong lastSequence)
{
    private const int BufferSize = 256 << 10;

    // All fields below are guarded by Gate.
    private byte[] _buffer = NewBuffer();
    private int _length;
    private readonly AuditSubject _hsm = new(user: "", Role.None, default, address: ""); // a subject stores its number, so two logs can't share one
    private object _segmentMark = new(); // changes with each segment, so that a subject knows whether it is already defined in the open segment
    private uint _subjects;
    private ulong _sequence = lastSequence;
    private long _appended; // also read without the lock

    /// <summary>Writes a record and returns its length. It is called while <see cref="Gate"/> is held.</summary>
    public delegate int Encoder(Span<byte> output, ulong lastSequence);

    /// <summary>Held while a record is added. The log's writer also holds it while it changes the segment.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The space of the open segment. Guarded by <see cref="Gate"/>.</summary>
    public SegmentRoom Room { get; } = new(options.SegmentBytes);

    /// <summary>Guarded by <see cref="Gate"/>.</summary>
    public CountedEvents Counted => field ??= new(options, Room);

    /// <summary>Number of bytes that were added since the start.</summary>
    public long Appended => Volatile.Read(ref _appended);

    /// <summary>Number of operations that were not logged. Guarded by <see cref="Gate"/>.</summary>
    public long Unlogged { get; private set; }

    /// <summary>Whether no record waits for the next write. Guarded by <see cref="Gate"/>.</summary>
    public bool IsEmpty => _length == 0;

    /// <summary>Whether there is space for an event and for the definition of its subject. Guarded by <see cref="Gate"/>.</summary>
    public bool HasRoom => _length + (2 * RecordLayout.MaxSize) <= BufferSize && Room.HasRoom;

    public ulong LastSequence
    {
        get
        {
            lock (Gate)
            {
                return _sequence;
            }
        }
    }

    public static byte[] NewBuffer() => GC.AllocateUninitializedArray<byte>(BufferSize, pinned: true);

    /// <summary>Queues an event. Events that could flood the log are only counted.</summary>
    /// <returns>The value of <see cref="Appended"/> after the event; null if there is no space.</returns>
    public long? TryAppend(in AuditEvent e, long microseconds, out bool needsNextSegment)
    {
        needsNextSegment = false;
        lock (Gate)
        {
            if (Room.IsFull && options.WhenFull == AuditFull.Continue && IsKeyUse(e.Operation))
            {
                return CountUnlogged();
            }

            bool mayBeCounted = e.Subject.Role == Role.None || Room.IsFull || e.Result != Rv.Ok;
            if (mayBeCounted && Counted.TryCount(e))
            {
                return _appended; // The event was counted instead of written.
            }

            if (!HasRoom)
            {
                return null;
            }

            Encode(e, microseconds);
            needsNextSegment = Room.NeedsNextSegment;
            return _appended;
        }
    }

    /// <summary>Adds a record that is not an event.</summary>
    /// <returns>The value of <see cref="Appended"/> after the record; null if there is no space.</returns>
    public long? TryAppend(Encoder encode)
    {
        lock (Gate)
        {
            if (!HasRoom)
            {
                return null;
            }

            Advance(encode(_buffer.AsSpan(_length), _sequence));
            return _appended;
        }
    }

    /// <summary>Counts an operation that is not logged, and returns <see cref="Appended"/>.</summary>
    public long CountUnlogged()
    {
        lock (Gate)
        {
            Unlogged++;
            return _appended;
        }
    }

    /// <summary>Takes the queued records for writing. End is the value of <see cref="Appended"/> after them.</summary>
    public (byte[] Records, int Length, long End) SwapBuffer(byte[] emptyBuffer)
    {
        lock (Gate)
        {
            var queued = (_buffer, _length, _appended);
            _buffer = emptyBuffer;
            _length = 0;
            return queued;
        }
    }

    /// <summary>Starts a segment, in which no subject is defined yet. Call it with <see cref="Gate"/> held.</summary>
    public void BeginSegment(long taken, long room, bool hasNext)
    {
        _segmentMark = new object();
        _subjects = 0;
        Room.BeginSegment(taken, room, hasNext);
    }

    public static bool IsKeyUse(AuditOperation operation) => operation is >= AuditOperation.Encrypt and <= AuditOperation.SeedRandom;

    private void Encode(in AuditEvent e, long time)
    {
        AuditSubject subject = e.Subject == AuditSubject.Hsm ? _hsm : e.Subject;
        // Each segment defines a subject (user and address) once, and its events refer to it by number.
        if (!ReferenceEquals(subject.Segment, _segmentMark))
        {
            subject.Segment = _segmentMark;
            subject.Number = ++_subjects;
            Advance(RecordWriter.Subject(_buffer.AsSpan(_length), subject.Number, (int)subject.Role, subject.Instance, subject.User, subject.Address));
        }

        var fields = new EventFields
        {
            Sequence = ++_sequence,
            Time = time,
            Operation = e.Operation,
            Subject = subject.Number,
            Result = (uint)e.Result,
            Session = e.Session.Value,
            Mechanism = e.Mechanism.GetValueOrDefault(),
            HasMechanism = e.Mechanism.HasValue,
            Key = e.Key.Value,
            SecondKey = e.SecondKey.Value,
            Digest = e.Digest,
            TargetUser = e.TargetUser,
            TargetRole = (int)e.TargetRole,
            Detail = e.Detail,
        };
        Advance(RecordWriter.Event(_buffer.AsSpan(_length), fields));
    }

    private void Advance(int length)
    {
        _length += length;
        Room.Take(length);
        Volatile.Write(ref _appended, _appended + length);
    }
}
