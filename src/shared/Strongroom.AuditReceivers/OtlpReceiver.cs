using System.Buffers;
using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Strongroom.Audit;
using Strongroom.Files;

namespace Strongroom.AuditReceivers;

/// <summary>
/// Sends events as OpenTelemetry log records over OTLP/HTTP with JSON (OpenTelemetry protocol 1.x). Each event is a record. Its body is the
/// operation, and its attributes are the fields of the event. The collector's answer acknowledges them.
/// </summary>
internal sealed class OtlpReceiver(Uri to, string? caFile, (string Name, string Version) service) : IReceiver
{
    private const int Info = 9;
    private const int Warn = 13;
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(new Outgoing { ReadTls = () => ReceiverTrust.Options(caFile) }.CreateHandler())
    {
        Timeout = MaxWait,
        MaxResponseContentBufferSize = 4 << 20,
    };

    // An empty list tests the connection. OTLP allows a request without records.
    public async Task<Rejection?> SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel)
    {
        var request = items.Count == 0 ? """{"resourceLogs":[]}"""u8.ToArray() : EncodeRequest(items).ToArray();
        using var content = new ByteArrayContent(request);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        try
        {
            using var answer = await _http.PostAsync(to, content, cancel);
            var body = await answer.Content.ReadAsByteArrayAsync(cancel);
            return OtlpAnswer.Read(answer.StatusCode, Encoding.UTF8.GetString(body), items.Count);
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new IOException(ConnectionFault.Describe(e), e);
        }
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns an ExportLogsServiceRequest in JSON.</summary>
    private ReadOnlySpan<byte> EncodeRequest(IReadOnlyList<ForwardedMessage> items)
    {
        var buffer = new ArrayBufferWriter<byte>(items.Count * 1024);
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        json.WriteStartArray("resourceLogs");
        json.WriteStartObject();
        json.WriteStartObject("resource");
        WriteAttributes(json, [("service.name", service.Name), ("service.version", service.Version), ("service.instance.id", items[0].Source)]);
        json.WriteEndObject();
        json.WriteStartArray("scopeLogs");
        json.WriteStartObject();
        json.WriteStartObject("scope");
        json.WriteString("name", "strongroom.audit");
        json.WriteEndObject();
        json.WriteStartArray("logRecords");
        foreach (var item in items)
        {
            WriteRecord(json, item);
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndArray();
        json.WriteEndObject();
        json.Flush();
        return buffer.WrittenSpan;
    }

    private static void WriteRecord(Utf8JsonWriter json, ForwardedMessage item)
    {
        var isInfo = item.Severity == Severity.Informational;
        json.WriteStartObject();
        json.WriteString("timeUnixNano", string.Create(CultureInfo.InvariantCulture, $"{AuditTime.ToMicroseconds(item.Time)}000"));
        json.WriteNumber("severityNumber", isInfo ? Info : Warn);
        json.WriteString("severityText", isInfo ? "INFO" : "WARN");
        json.WriteStartObject("body");
        json.WriteString("stringValue", item.Operation);
        json.WriteEndObject();
        using var parsed = JsonDocument.Parse(item.Json);
        WriteAttributes(json, parsed.RootElement.EnumerateObject().Select(field => (field.Name, field.Value.ToString())));
        json.WriteEndObject();
    }

    private static void WriteAttributes(Utf8JsonWriter json, IEnumerable<(string Name, string Value)> attributes)
    {
        json.WriteStartArray("attributes");
        foreach (var (name, value) in attributes)
        {
            json.WriteStartObject();
            json.WriteString("key", name);
            json.WriteStartObject("value");
            json.WriteString("stringValue", value);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
