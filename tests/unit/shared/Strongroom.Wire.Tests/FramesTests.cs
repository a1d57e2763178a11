using System.Buffers;

namespace Strongroom.Wire;

public sealed class FramesTests
{
    [Fact]
    public void TryTake_returns_a_frame_only_when_it_is_complete()
    {
        byte[] bytes = [0, 0, 0, 5, 0x84, 1, 2, 3, 4, 0, 0];
        for (var length = 0; length < 9; length++)
        {
            var part = new ReadOnlySequence<byte>(bytes, 0, length);
            Assert.False(Frames.TryTake(ref part, out _));
            Assert.Equal(length, part.Length);
        }

        var whole = new ReadOnlySequence<byte>(bytes);
        Assert.True(Frames.TryTake(ref whole, out var frame));
        Assert.Equal([0x84, 1, 2, 3, 4], frame.ToArray());
        Assert.Equal(2, whole.Length);
    }

    [Fact]
    public void TryTake_returns_a_frame_that_arrives_in_pieces_of_any_size()
    {
        byte[] bytes = [0, 0, 0, 5, 0x84, 1, 2, 3, 4];
        for (var cut = 1; cut < bytes.Length; cut++)
        {
            var received = Pieces(bytes[..cut], bytes[cut..]);
            Assert.True(Frames.TryTake(ref received, out var frame));
            Assert.Equal(bytes[4..], frame.ToArray());
            Assert.True(received.IsEmpty);
        }
    }

    [Theory]
    [InlineData(0xFFFFFFFF)]
    [InlineData(0x80000000)]
    [InlineData(ProtocolLimits.Frame + 1)]
    public void TryTake_refuses_an_excessive_length_after_four_bytes(uint length)
    {
        byte[] bytes = [(byte)(length >> 24), (byte)(length >> 16), (byte)(length >> 8), (byte)length];
        var received = new ReadOnlySequence<byte>(bytes);
        var refused = Assert.Throws<WireFormatException>(() => Frames.TryTake(ref received, out _));
        Assert.Contains(length.ToString(System.Globalization.CultureInfo.InvariantCulture), refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void TryTake_refuses_a_length_that_is_too_short_for_a_request(byte length)
    {
        byte[] bytes = [0, 0, 0, length];
        var received = new ReadOnlySequence<byte>(bytes);
        Assert.Throws<WireFormatException>(() => Frames.TryTake(ref received, out _));
    }

    [Fact]
    public void TryTake_accepts_the_longest_frame()
    {
        var bytes = new byte[4 + ProtocolLimits.Frame];
        (bytes[1], bytes[2], bytes[3]) = (ProtocolLimits.Frame >> 16, (ProtocolLimits.Frame >> 8) & 0xFF, ProtocolLimits.Frame & 0xFF);
        var received = new ReadOnlySequence<byte>(bytes);
        Assert.True(Frames.TryTake(ref received, out var frame));
        Assert.Equal(ProtocolLimits.Frame, frame.Length);
    }

    private static ReadOnlySequence<byte> Pieces(byte[] first, byte[] second)
    {
        var head = new Piece(first, 0);
        var tail = head.Before(second);
        return new ReadOnlySequence<byte>(head, 0, tail, second.Length);
    }

    private sealed class Piece : ReadOnlySequenceSegment<byte>
    {
        public Piece(ReadOnlyMemory<byte> memory, long index) => (Memory, RunningIndex) = (memory, index);

        public Piece Before(ReadOnlyMemory<byte> memory)
        {
            var next = new Piece(memory, RunningIndex + Memory.Length);
            Next = next;
            return next;
        }
    }
}
