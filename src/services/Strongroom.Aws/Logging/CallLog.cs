using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Serving;
using Strongroom.Trail;

namespace Strongroom.Aws.Logging;

/// <summary>This machine's trail, which all its servers write. Each method throws <see cref="IOException"/> if the log can't be written.</summary>
/// <param name="prepare">Returns the log's folder. It is called until the log has opened.</param>
public sealed class CallLog(Func<string> prepare, TimeProvider time) : IDisposable
{
    /// <summary>The bytes that are reserved for an event's answer or error before the call runs.</summary>
    public const int MaxOutcomeLength = 8192;

    /// <summary>The size after which the log continues in another part. A search reads the newest part whole.</summary>
    public const long PartBytes = 64 << 20;

    public const string Version = "1.11";

    private const int MaxTextLength = 1024;

    // Guards the field below.
    private readonly Lock _lock = new();
    private (TrailLog Log, TrailQueue Queue)? _open;

    public TrailLog Open() => OpenOnce().Log;

    /// <summary>Runs a call and logs it. The call does not begin if there is no room for its event.</summary>
    /// <param name="call">Adds its outcome to the event.</param>
    public async Task<T> RunAsync<T>(JsonObject trailEvent, Func<Task<T>> call)
    {
        using var reserved = Open().Reserve(JsonText.Bytes(trailEvent).Length + MaxOutcomeLength);
        var result = await call();
        reserved.Append(JsonText.Bytes(trailEvent));
        return result;
    }

    public void Append(JsonObject logged) => Open().Append(JsonText.Bytes(logged));

    /// <summary>Returns an event that no API's caller has caused.</summary>
    /// <param name="actor">A person, or the part of Strongroom that has acted.</param>
    public static JsonObject CreateInternalEvent(string actor, string type, string name, JsonObject parameters, DateTimeOffset now) =>
        new()
        {
            ["eventVersion"] = Version,
            ["userIdentity"] = new JsonObject { ["invokedBy"] = actor },
            ["eventTime"] = EventWriter.TimeText(now),
            ["eventSource"] = "strongroom",
            ["eventName"] = name,
            ["requestParameters"] = parameters,
            ["eventID"] = RequestId.Next(),
            ["readOnly"] = false,
            ["eventType"] = type,
            ["recipientAccountId"] = "",
        };

    /// <summary>Reserves room for the event of a call that is about to change something.</summary>
    public void Reserve(ServedCall call) => call.Place = Open().Reserve(SerializeEvent(call).Length + MaxOutcomeLength);

    /// <summary>Logs a call at most once. An anonymous call that succeeded is not logged.</summary>
    public async Task WriteAsync(ServedCall call)
    {
        using var reserved = call.Place;
        var wasLogged = call.IsLogged;
        call.IsLogged = true;
        call.Place = null;
        var isAnonymousSuccess = call is { Caller: null, Principal: null, Error: null, WebIdentity: null };
        if (wasLogged || isAnonymousSuccess)
        {
            return;
        }

        try
        {
            if (reserved is null)
            {
                await OpenOnce().Queue.AppendAsync(SerializeEvent(call), Stages.ShouldYield);
            }
            else
            {
                reserved.Append(SerializeEvent(call));
            }
        }
        catch (Exception failed) when ((failed is IOException or UnauthorizedAccessException) && call.Error is not null)
        {
            // The call has already failed. Its own error helps the client more than this one.
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _open?.Log.Dispose();
        }
    }

    private static void WriteTruncated(Utf8JsonWriter json, ReadOnlySpan<byte> name, string? text)
    {
        if (text is not null)
        {
            var wouldSplitSurrogates = text.Length > MaxTextLength && char.IsLowSurrogate(text[MaxTextLength]);
            var length = wouldSplitSurrogates ? MaxTextLength - 1 : Math.Min(text.Length, MaxTextLength);
            json.WriteString(name, text[..length]);
        }
    }

    private (TrailLog Log, TrailQueue Queue) OpenOnce()
    {
        lock (_lock)
        {
            if (_open is null)
            {
                var log = new TrailLog(prepare(), PartBytes, time);
                _open = (log, new TrailQueue(log));
            }

            return _open.Value;
        }
    }

    // The result is valid until this thread writes the next event.
    private ReadOnlySpan<byte> SerializeEvent(ServedCall call)
    {
        var json = EventWriter.Begin();
        var id = call.RequestId ?? RequestId.Next();
        var region = call.Origin.Region ?? "";
        json.WriteStartObject();
        json.WriteString("eventVersion"u8, Version);
        json.WritePropertyName("userIdentity"u8);
        if (call.WebIdentity is { } web)
        {
            web.Write(json);
        }
        else if (call.Caller is { } caller)
        {
            LoggedCaller.Write(json, caller, region);
        }
        else
        {
            json.WriteStartObject();
            json.WriteString("type"u8, call.Principal is null ? "Unknown" : "AWSAccount");
            WriteTruncated(json, "arn"u8, call.Principal);
            WriteTruncated(json, "accessKeyId"u8, call.AccessKeyId);
            json.WriteEndObject();
        }

        EventWriter.WriteTime(json, time.GetUtcNow());
        json.WriteString("eventSource"u8, call.Api is "kms" or "sts" or "iam" or "cloudhsm" ? $"{call.Api}.amazonaws.com" : $"{call.Api}.strongroom");
        json.WriteString("eventName"u8, call.Operation);
        json.WriteString("awsRegion"u8, region);
        WriteTruncated(json, "sourceIPAddress"u8, call.Origin.Address);
        WriteTruncated(json, "userAgent"u8, call.Origin.UserAgent);
        WriteTruncated(json, "errorCode"u8, call.Error);
        WriteTruncated(json, "errorMessage"u8, call.Error is null ? null : call.Message);
        json.WritePropertyName("requestParameters"u8);
        (call.Parameters ?? []).WriteTo(json);
        json.WritePropertyName("responseElements"u8);
        (call.Response ?? []).WriteTo(json);
        json.WriteString("requestID"u8, id);
        json.WriteString("eventID"u8, id);
        json.WriteBoolean("readOnly"u8, !call.IsChange);
        json.WriteString("eventType"u8, "AwsApiCall");
        json.WriteString("recipientAccountId"u8, call.WebIdentity?.Account ?? call.Caller?.AccountId ?? "");
        json.WriteEndObject();
        return EventWriter.End().Span;
    }
}
