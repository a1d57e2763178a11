using System.Text.Json;
using Strongroom.Audit.Exports;

namespace Strongroom.Evidence.Output;

/// <summary>Writes evidence.json. docs/security/evidence.md describes the format.</summary>
internal static class EvidenceJson
{
    private const int Format = 1;
    private const int BufferedBytes = 1 << 16;

    public static void Write(Stream to, EvidenceReport report)
    {
        using var json = new Utf8JsonWriter(to, new JsonWriterOptions { Indented = true });
        json.WriteStartObject();
        json.WriteNumber("format", Format);
        json.WriteString("cluster", report.Cluster);
        json.WriteString("since", Period.FormatIso(report.Period.Since));
        json.WriteString("until", Period.FormatIso(report.Period.Until));
        json.WriteString("collected", Period.FormatIso(report.Collected));
        json.WriteBoolean("complete", report.Gaps.Count == 0);
        WriteTexts(json, "gaps", report.Gaps);
        json.WriteStartArray("uncovered");
        foreach (var gap in report.Uncovered)
        {
            gap.ToJson().WriteTo(json);
        }

        json.WriteEndArray();
        json.WriteStartObject("sections");
        foreach (var section in report.Sections)
        {
            json.WriteStartArray(section.Name);
            foreach (var statement in section.Statements)
            {
                Write(json, statement);
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
        json.WriteStartObject("entries");
        foreach (var entry in report.Entries())
        {
            json.WritePropertyName(EvidenceStatement.NameOf(entry));
            json.WriteRawValue(JsonLines.ToText(entry));
            FlushIfFull(json);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, EvidenceStatement statement)
    {
        json.WriteStartObject();
        json.WriteString("text", statement.Text);
        json.WriteString("basis", statement.Basis);
        json.WriteBoolean("attention", statement.NeedsAttention);
        json.WritePropertyName("facts");
        statement.Facts.WriteTo(json);
        WriteTexts(json, "entries", statement.Entries.Select(EvidenceStatement.NameOf));
        json.WriteEndObject();
        FlushIfFull(json);
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, IEnumerable<string> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }

    // The writer keeps all output in memory until it is flushed.
    private static void FlushIfFull(Utf8JsonWriter json)
    {
        if (json.BytesPending > BufferedBytes)
        {
            json.Flush();
        }
    }
}
