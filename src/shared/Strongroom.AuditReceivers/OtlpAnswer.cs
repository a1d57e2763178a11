using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.AuditReceivers;

/// <summary>Interprets the answer of an OpenTelemetry collector.</summary>
public static class OtlpAnswer
{
    private const int MaxCauseLength = 200;

    /// <returns>Null if the collector has accepted all records.</returns>
    /// <exception cref="IOException">The failure does not depend on the records, so they must be sent again.</exception>
    public static Rejection? Read(HttpStatusCode status, string body, int sent)
    {
        var cause = $"the collector answered {(int)status}";
        if (status is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity)
        {
            return new(Count: null, $"{cause} {Printable(body)}".TrimEnd());
        }

        // OTLP specifies 200, but any 2xx counts as success. Otherwise such records would be sent again forever.
        return (int)status is >= 200 and < 300 ? ReadPartialSuccess(body, sent) : throw new IOException(cause);
    }

    private static Rejection? ReadPartialSuccess(string body, int sent)
    {
        try
        {
            // OTLP may send the count as a JSON number or as a string. A count of 0 means that nothing was rejected.
            var partial = JsonNode.Parse(body)?["partialSuccess"];
            if (!long.TryParse(partial?["rejectedLogRecords"]?.ToString(), CultureInfo.InvariantCulture, out var count) || count <= 0)
            {
                return null;
            }

            return new((int)Math.Min(count, sent), Printable(partial?["errorMessage"]?.ToString() ?? "the collector gave no reason"));
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or ArgumentException)
        {
            return null; // A success needs no body.
        }
    }

    private static string Printable(string text) => string.Concat(text.Where(letter => letter is >= ' ' and <= '~').Take(MaxCauseLength));
}
