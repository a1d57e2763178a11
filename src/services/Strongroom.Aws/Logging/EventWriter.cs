using System.Buffers;
using System.Globalization;
using System.Text.Json;

namespace Strongroom.Aws.Logging;

/// <summary>Writes the JSON of the trail's events. Each thread uses one buffer for all its events.</summary>
public static class EventWriter
{
    private const int RoundTripLength = 28;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _output;

    [ThreadStatic]
    private static Utf8JsonWriter? _json;

    /// <summary>Returns this thread's writer, which is empty.</summary>
    public static Utf8JsonWriter Begin()
    {
        var output = _output ??= new ArrayBufferWriter<byte>(1024);
        var json = _json ??= new Utf8JsonWriter(output, new JsonWriterOptions { SkipValidation = true });
        output.ResetWrittenCount();
        json.Reset();
        return json;
    }

    /// <returns>The written JSON. It is valid until this thread calls <see cref="Begin"/> again.</returns>
    public static ReadOnlyMemory<byte> End()
    {
        _json!.Flush();
        return _output!.WrittenMemory;
    }

    public static void WriteTime(Utf8JsonWriter json, DateTimeOffset time) => json.WriteString("eventTime"u8, Format(time, stackalloc char[RoundTripLength]));

    public static string TimeText(DateTimeOffset time) => Format(time, stackalloc char[RoundTripLength]).ToString();

    // Returns …ss.fffZ. Format O (…ss.fffffffZ) is the fastest, so use it and cut off four digits.
    private static ReadOnlySpan<char> Format(DateTimeOffset time, Span<char> text)
    {
        time.UtcDateTime.TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        text[^5] = 'Z';
        return text[..^4];
    }
}
