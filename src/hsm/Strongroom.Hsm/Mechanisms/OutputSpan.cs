using System.Buffers;

namespace Strongroom.Hsm.Mechanisms;

internal static class OutputSpan
{
    public static Span<byte> GetExactSpan(this IBufferWriter<byte> output, int length) => length == 0 ? default : output.GetSpan(length)[..length];
}
