using System.Buffers;

namespace Strongroom.Hsm.Mechanisms;

internal static class OutputSpan
{
    public static Span<byte> Take(this IBufferWriter<byte> output, int length) => length == 0 ? default : output.GetSpan(length)[..length];
}
