using System.Buffers;

namespace Strongroom.Wire;

public sealed class PerformReplyFrameTests
{
    private static readonly ulong[] Numbers = [0, 23, 24, 255, 256, 65535, 65536, uint.MaxValue, 1UL << 32, 0x0102030405060708, ulong.MaxValue];

    public static TheoryData<int> Lengths => [0, 23, 24, 255, 256, 65535, 65536];

    // PerformForReply has the same fields, and uses .NET's encoder.
    [Theory]
    [MemberData(nameof(Lengths))]
    public void Reply_has_the_bytes_of_the_general_encoder(int length)
    {
        var data = Enumerable.Range(0, length).Select(at => (byte)(at % 251)).ToArray();
        ReadOnlyMemory<byte>?[] ivs = [default(ReadOnlyMemory<byte>?), ReadOnlyMemory<byte>.Empty, new ReadOnlyMemory<byte>(new byte[64])];
        var (writer, direct, general) = (new FrameWriter(), new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        foreach (var number in Numbers)
        {
            foreach (var iv in ivs)
            {
                writer.Reply(direct, number, number / 2, number / 3, new PerformReply(data, iv));
                writer.Reply(general, number, number / 2, number / 3, new PerformForReply(data, iv));
            }
        }

        Assert.True(direct.WrittenSpan.SequenceEqual(general.WrittenSpan));
    }

    [Fact]
    public void Reply_is_refused_when_it_is_longer_than_a_frame()
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.Throws<WireFormatException>(() => new FrameWriter().Reply(output, 1, 2, 3, new PerformReply(new byte[ProtocolLimits.Frame])));
        Assert.Equal(0, output.WrittenCount);
    }
}
