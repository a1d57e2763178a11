using System.Buffers;
using System.Globalization;
using System.Text.Json;

namespace Strongroom.Audit.Exports;

/// <summary>
/// Writes events as JSON, one object in each line. Session numbers are decimal strings, because many JSON parsers lose the low bits of
/// numbers over 2^53. Each key is written twice: as a key reference, like everywhere else, and as the same handle in decimal, for programs
/// that were written for the first release.
/// </summary>
public static class JsonLines
{
    /// <summary>Writes one event in UTF-8, followed by a line feed.</summary>
    public static void Write(IBufferWriter<byte> to, AuditEntry entry)
    {
        using (var json = new Utf8JsonWriter(to))
        {
            Write(json, entry);
        }

        to.Write("\n"u8);
    }

    /// <summary>Returns one event as text, without the line feed.</summary>
    public static string ToText(AuditEntry entry)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        Write(buffer, entry);
        return System.Text.Encoding.UTF8.GetString(buffer.WrittenSpan[..^1]);
    }

    private static void Write(Utf8JsonWriter json, AuditEntry entry)
    {
        var e = entry.Event;
        var subject = entry.Subject;
        var log = entry.Log;
        json.WriteStartObject();
        json.WriteString("time", TextOf(e.Time));
        json.WriteString("cluster", log.Cluster);
        json.WriteString("hsm", log.Hsm);
        json.WriteNumber("sequence", e.Sequence);
        json.WriteNumber("reboot", log.Reboot);
        json.WriteString("operation", e.Operation.ToString());
        json.WriteString("result", StandardNames.OfResult(e.Result));
        WriteIfNotEmpty(json, "user", subject.User);
        WriteIfNotEmpty(json, "role", StandardNames.OfRole(subject.Role));
        WriteIfNotEmpty(json, "address", subject.Address);
        WriteIfNotEmpty(json, "instance", subject.Instance == default ? null : subject.Instance.ToString());
        WriteIfNotEmpty(json, "session", e.Session == 0 ? null : e.Session.ToString(CultureInfo.InvariantCulture));
        WriteIfNotEmpty(json, "mechanism", e.Mechanism is { } mechanism ? StandardNames.OfMechanism(mechanism) : null);
        WriteKey(json, "key", e.Key);
        WriteKey(json, "secondKey", e.SecondKey);
        if (ChangeEvents.FindOriginal(e) is { } original)
        {
            json.WriteString("keptOperation", original.Operation.ToString());
            json.WriteNumber("keptSequence", original.Sequence);
            json.WriteString("keptTime", TextOf(original.Time));
        }
        else
        {
            WriteIfNotEmpty(json, "sha256", e.Digest?.ToString());
        }

        if (e.Target is { } target)
        {
            json.WriteString("targetUser", target.Name);
            WriteIfNotEmpty(json, "targetRole", StandardNames.OfRole(target.Role));
        }

        WriteIfNotEmpty(json, "detail", e.Detail);
        json.WriteEndObject();
    }

    private static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);

    private static void WriteIfNotEmpty(Utf8JsonWriter json, string name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            json.WriteString(name, value);
        }
    }

    private static void WriteKey(Utf8JsonWriter json, string name, ulong? handle)
    {
        if (handle is { } key)
        {
            json.WriteString(name, key.ToString(CultureInfo.InvariantCulture));
            json.WriteString(name + "Reference", $"0x{key:x16}");
        }
    }
}
