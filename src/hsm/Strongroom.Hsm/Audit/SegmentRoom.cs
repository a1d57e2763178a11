using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

// Counts the used space of the open segment, and decides whether the log is full. Guarded by the gate of the log's writer.
internal sealed class SegmentRoom(long segmentBytes)
{
    private const int ClosingRoom = 64; // a closing record has 28 bytes

    // Enough for a text of 4 KiB, which takes about 30 events.
    private const int MinRequestBytes = 8 << 10;

    private long _reserved; // for the events of running requests
    private long _room; // size of the segment in bytes
    private long _fullAt; // from this position on the log counts as full, unless there is a next segment

    /// <summary>Number of bytes of the segment that are written or wait to be written.</summary>
    public long Taken { get; private set; }

    /// <summary>Whether the segment is used up to its reserve, and the next one could not be created.</summary>
    public bool IsFull { get; private set; }

    public bool NeedsNextSegment => Taken >= _fullAt && !IsFull;

    /// <summary>Whether there is space for one more record and for the one that ends the segment.</summary>
    public bool HasRoom => Taken + RecordLayout.MaxSize + ClosingRoom <= _room;

    /// <summary>How much of the space before the reserve is used.</summary>
    public double Fraction => _room <= LogSegment.ReserveBytesOf(segmentBytes) ? 1 : (double)Taken / (_room - LogSegment.ReserveBytesOf(segmentBytes));

    public void Take(int bytes) => Taken += bytes;

    /// <summary>Whether a login can be logged. If full, users must leave 6/8 of the reserve, admins 1/8.</summary>
    public bool HasRoomForLogin(bool isAdmin) => !IsFull || IsReserveLeft(eighths: isAdmin ? 1 : 6, afterBytes: 0);

    /// <summary>Reserves space for a request's events, until <see cref="Release"/>.</summary>
    public bool TryReserve(RoomClaim claim, int textBytes)
    {
        if (IsFull && claim == RoomClaim.Ordinary)
        {
            return false;
        }

        // Without a next segment, admins must leave a quarter of the reserve free, and others half of it.
        bool hasNextSegment = _fullAt == long.MaxValue;
        int eighthsToLeave = claim == RoomClaim.Admin ? 2 : 4;
        if (!hasNextSegment && !IsReserveLeft(eighthsToLeave, afterBytes: EstimateRequestBytes(textBytes)))
        {
            return false;
        }

        _reserved += EstimateRequestBytes(textBytes);
        return true;
    }

    public void Release(int textBytes) => _reserved -= EstimateRequestBytes(textBytes);

    public void BeginSegment(long writtenBytes, long sizeInBytes, bool hasNextSegment)
    {
        Taken = writtenBytes;
        _room = sizeInBytes;
        SetFullAt(hasNextSegment);
    }

    /// <summary>Records whether a next segment exists. If not, the log is full when only the reserve is free.</summary>
    public void SetHasNextSegment(bool hasNext)
    {
        IsFull = !hasNext && Taken >= _fullAt;
        SetFullAt(hasNext);
    }

    // Factor 4: both the request and its refusal can log the text, and the other fields can double each event.
    private static int EstimateRequestBytes(int textBytes) => Math.Max(MinRequestBytes, 4 * textBytes);

    private void SetFullAt(bool hasNext)
    {
        _fullAt = hasNext ? long.MaxValue : _room - LogSegment.ReserveBytesOf(segmentBytes);
        if (Taken < _fullAt)
        {
            IsFull = false;
        }
    }

    // Whether this many eighths of the segment's reserve would still be free after one more write.
    private bool IsReserveLeft(int eighths, int afterBytes)
    {
        long freeAfterWrite = _room - Taken - _reserved - afterBytes;
        return freeAfterWrite >= LogSegment.ReserveBytesOf(segmentBytes) * eighths / 8;
    }
}
