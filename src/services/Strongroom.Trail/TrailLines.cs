using System.Buffers;
using System.Text;

namespace Strongroom.Trail;

/// <summary>Reads the lines of a part. Each is an event of CloudTrail with a value of the <see cref="TrailChain"/>, or only repeats a value.</summary>
public static class TrailLines
{
    private const int HexLength = 64;

    // The longest event has a request of 1 MiB, in which each byte is escaped.
    private const int MaxLength = 16 << 20;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    private static ReadOnlySpan<byte> ContinuationPrefix => "{\"continues\":\""u8;

    /// <summary>Whether a line is an event. Otherwise it only continues the chain.</summary>
    public static bool IsEvent(ReadOnlySpan<byte> line)
    {
        var continuationLength = ContinuationPrefix.Length + HexLength + "\"}"u8.Length;
        var isContinuation = line.StartsWith(ContinuationPrefix) && line.Length == continuationLength;
        return !isContinuation;
    }

    /// <summary>Whether a call has tried to change something.</summary>
    /// <remarks>A text from a caller can't match, because its quotation marks are escaped.</remarks>
    public static bool IsManagement(ReadOnlySpan<byte> line) => line.IndexOf("\"readOnly\":false"u8) >= 0;

    /// <summary>Whether a call may have changed something.</summary>
    /// <remarks>Changes outlive other events. So refusals don't count, or any caller could fill the disk.</remarks>
    public static bool IsChange(ReadOnlySpan<byte> line) => IsManagement(line) && !IsRefusal(BeforeParameters(line));

    private static ReadOnlySpan<byte> BeforeParameters(ReadOnlySpan<byte> line) => line[..Math.Max(0, line.IndexOf("\"requestParameters\":"u8))];

    /// <summary>
    /// Returns each line without its line feed. A line is valid only until the next one is read.
    /// An unfinished last line is skipped: either it is still being written, or its call was never answered.
    /// </summary>
    /// <exception cref="InvalidDataException">A line is too long, or the compressed data is damaged.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(Stream content)
    {
        var buffer = new byte[64 * 1024];
        var pending = 0; // the bytes at the buffer's start, whose line has not ended yet
        while (true)
        {
            var read = content.Read(buffer, pending, buffer.Length - pending);
            if (read == 0)
            {
                yield break;
            }

            var rest = buffer.AsMemory(0, pending + read);
            for (var length = rest.Span.IndexOf((byte)'\n'); length >= 0; length = rest.Span.IndexOf((byte)'\n'))
            {
                yield return rest[..length];
                rest = rest[(length + 1)..];
            }

            pending = rest.Length;
            rest.CopyTo(buffer);
            if (pending == buffer.Length)
            {
                var newSize = pending < MaxLength ? 2 * pending : throw LineTooLong();
                Array.Resize(ref buffer, newSize);
            }
        }
    }

    /// <summary>Like <see cref="Read"/>, but the newest line is first.</summary>
    internal static IEnumerable<ReadOnlyMemory<byte>> ReadFromEnd(Stream content)
    {
        var pending = Array.Empty<byte>(); // the end of a line that begins before the data read so far
        var position = content.Length;
        for (var size = 64 * 1024; position > 0; size = Math.Min(2 * size, 1 << 20))
        {
            var length = (int)Math.Min(size, position);
            var buffer = GC.AllocateUninitializedArray<byte>(length + pending.Length);
            position -= length;
            content.Position = position;
            content.ReadAtLeast(buffer.AsSpan(0, length), length, throwOnEndOfStream: false);
            pending.CopyTo(buffer, length);
            var end = buffer.AsSpan().LastIndexOf((byte)'\n');
            while (end >= 0)
            {
                var previousEnd = buffer.AsSpan(0, end).LastIndexOf((byte)'\n');
                if (previousEnd < 0 && position > 0)
                {
                    break; // The line may begin in the data before this buffer.
                }

                yield return buffer.AsMemory(previousEnd + 1, end - previousEnd - 1);
                end = previousEnd;
            }

            pending = end < MaxLength ? buffer[..(end + 1)] : throw LineTooLong();
        }
    }

    /// <summary>Returns the chain's hash that a line ends with, in hexadecimal digits. Empty if it has none.</summary>
    internal static ReadOnlySpan<byte> ChainValueOf(ReadOnlySpan<byte> line)
    {
        var value = line.Length >= HexLength + 2 && line.EndsWith("\"}"u8) ? line[^(HexLength + 2)..^2] : [];
        return value.ContainsAnyExcept(HexDigits) ? [] : value;
    }

    /// <summary>Returns the hashed part of a line: the text before its chain member, or else nothing.</summary>
    internal static ReadOnlySpan<byte> HashedTextOf(ReadOnlySpan<byte> line)
    {
        var beforeValue = ChainValueOf(line).IsEmpty ? [] : line[..^(HexLength + "\"}"u8.Length)];
        return beforeValue.EndsWith(TrailChain.Separator) ? beforeValue[..^TrailChain.Separator.Length] : [];
    }

    /// <summary>Returns the line that continues the chain from a value, with its line feed.</summary>
    internal static byte[] CreateContinuation(ReadOnlySpan<byte> value) => [.. ContinuationPrefix, .. value, .. "\"}\n"u8];

    internal static string Decode(ReadOnlySpan<byte> line) => Encoding.UTF8.GetString(line);

    private static InvalidDataException LineTooLong() => new($"A line has more than {MaxLength} bytes.");

    // Pass only the text before requestParameters, because a caller could fake an error code in the parameters.
    private static bool IsRefusal(ReadOnlySpan<byte> beforeParameters)
    {
        var member = "\"errorCode\":\""u8;
        var at = beforeParameters.IndexOf(member);
        if (at < 0)
        {
            return false;
        }

        var rest = beforeParameters[(at + member.Length)..];
        var errorCode = rest[..Math.Max(0, rest.IndexOf((byte)'"'))];
        return errorCode.IndexOf("Internal"u8) < 0; // After an internal error, the change may be stored.
    }
}
