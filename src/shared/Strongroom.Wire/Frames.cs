using System.Buffers;
using System.Buffers.Binary;

namespace Strongroom.Wire;

/// <summary>Splits a byte stream into frames. A frame is a length in four bytes (big-endian) and that many bytes of CBOR.</summary>
public static class Frames
{
    /// <summary>Size of the length in front of a frame, in bytes.</summary>
    public const int PrefixSize = 4;

    // The array header and [id, function, epoch, sequence] need at least one byte each.
    private const int MinFrameLength = 5;

    /// <summary>Removes the first frame from the received bytes. Returns false if it is not complete yet.</summary>
    /// <param name="received">all unread bytes; advanced past the frame if it is complete</param>
    /// <param name="frame">the frame without its length, a slice of <paramref name="received"/></param>
    /// <param name="limit">the longest allowed frame, in bytes; checked as soon as the length is known</param>
    /// <exception cref="WireFormatException">the announced length is out of bounds</exception>
    public static bool TryTake(ref ReadOnlySequence<byte> received, out ReadOnlySequence<byte> frame, int limit = ProtocolLimits.Frame)
    {
        frame = default;
        if (received.Length < PrefixSize)
        {
            return false;
        }

        var length = ReadLength(received);
        if (length > limit)
        {
            throw new WireFormatException($"a frame of {length} bytes is announced, at most {limit} are taken");
        }

        if (length < MinFrameLength)
        {
            throw new WireFormatException($"a frame of {length} bytes is announced, the shortest has {MinFrameLength}");
        }

        if (received.Length < PrefixSize + length)
        {
            return false;
        }

        frame = received.Slice(PrefixSize, length);
        received = received.Slice(frame.End);
        return true;
    }

    /// <summary>The length of the first frame in bytes, or null if the length itself is not complete yet.</summary>
    public static int? Announced(in ReadOnlySequence<byte> received) => received.Length < PrefixSize ? null : (int)Math.Min(ReadLength(received), int.MaxValue);

    private static uint ReadLength(in ReadOnlySequence<byte> received)
    {
        if (received.FirstSpan.Length >= PrefixSize)
        {
            return BinaryPrimitives.ReadUInt32BigEndian(received.FirstSpan);
        }

        Span<byte> prefix = stackalloc byte[PrefixSize];
        received.Slice(0, PrefixSize).CopyTo(prefix);
        return BinaryPrimitives.ReadUInt32BigEndian(prefix);
    }
}
