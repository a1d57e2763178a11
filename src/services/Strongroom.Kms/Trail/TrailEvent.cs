using System.Collections.Frozen;
using System.Text.Json;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Logging;
using KmipTable = Strongroom.Kmip.Operations;

namespace Strongroom.Kms.Trail;

/// <summary>Writes a call as a CloudTrail event, without any data that was encrypted, signed or decrypted.</summary>
internal static class TrailEvent
{
    // CloudTrail's limit.
    private const int MaxUserAgentLength = 1024;

    private static readonly string[] ReadOnlyPrefixes =
    [
        "Describe",
        "Get",
        "List",
        "Encrypt",
        "Decrypt",
        "ReEncrypt",
        "Generate",
        "Sign",
        "Verify",
        "Derive",
        "Encapsulate",
        "Decapsulate",
    ];

    private static readonly FrozenDictionary<string, Operation> Operations = ServiceModel
        .Kms.Operations.Values.Select(model => KeyValuePair.Create(model.Name, Describe(model)))
        .Concat(
            Enum.GetValues<Strongroom.Kmip.Operation>()
                .Select(kmip => KeyValuePair.Create(KmipTable.EventName(kmip), new Operation(Model: null, KmipTable.IsReadOnly(kmip), [])))
        )
        .ToFrozenDictionary(StringComparer.Ordinal);

    // The member userIdentity of this thread's last event. Most calls come from the same caller as the call before.
    [ThreadStatic]
    private static (Caller Caller, string Region, byte[] Json) _lastIdentity;

    /// <summary>Whether an operation changes neither keys nor anything else that the KMS stores.</summary>
    public static bool IsReadOnly(string operation) => Operations[operation].IsReadOnly;

    public static string ResourceTypeOf(string arn) => arn.Contains(":kmip:", StringComparison.Ordinal) ? "Strongroom::KMIP::Object" : "AWS::KMS::Key";

    /// <returns>A JSON object in one line. It is valid until this thread writes the next event.</returns>
    public static ReadOnlyMemory<byte> Write(AwsCall call, DateTimeOffset time, JsonObject? answer, AwsException? refusal)
    {
        var operation = Operations[call.Operation];

        // The caller's JSON is reused while the caller and the region stay the same.
        if (!ReferenceEquals(_lastIdentity.Caller, call.Caller) || _lastIdentity.Region != call.Region)
        {
            LoggedCaller.Write(EventWriter.Begin(), call.Caller, call.Region);
            _lastIdentity = (call.Caller, call.Region, EventWriter.End().ToArray());
        }

        var json = EventWriter.Begin();
        json.WriteStartObject();
        json.WriteString("eventVersion"u8, CallLog.Version);
        json.WritePropertyName("userIdentity"u8);
        json.WriteRawValue(_lastIdentity.Json, skipInputValidation: true);
        EventWriter.WriteTime(json, time);
        json.WriteString("eventSource"u8, "kms.amazonaws.com"u8);
        json.WriteString("eventName"u8, call.Operation);
        json.WriteString("awsRegion"u8, call.Region);
        if (call.Rights.Origin is { } origin)
        {
            json.WriteString("sourceIPAddress"u8, origin.Address);
            var userAgentLength = Math.Min(origin.UserAgent?.Length ?? 0, MaxUserAgentLength);
            json.WriteString("userAgent"u8, origin.UserAgent.AsSpan(0, userAgentLength));
        }

        if (refusal is not null)
        {
            json.WriteString("errorCode"u8, refusal.Code);
            if (refusal.Message.Length > 0)
            {
                json.WriteString("errorMessage"u8, refusal.Message);
            }
        }

        var newKey = call.Resources.Count == 0 ? answer?["KeyMetadata"] as JsonObject : null;
        IList<string> keys = newKey is null ? call.Resources : [newKey.Text("Arn")];
        WriteRequest(json, call.Input, operation);
        var loggedAnswer = operation.IsReadOnly || operation.Model is null ? null : answer;
        WriteResponse(json, loggedAnswer, operation.Model?.Output, keys);
        if (keys.Count > 0)
        {
            WriteKeys(json, keys);
        }

        json.WriteString("requestID"u8, call.RequestId);
        json.WriteString("eventID"u8, call.RequestId);
        json.WriteBoolean("readOnly"u8, operation.IsReadOnly);
        json.WriteString("eventType"u8, "AwsApiCall"u8);
        json.WriteString("recipientAccountId"u8, call.Caller.AccountId);
        json.WriteEndObject();
        return EventWriter.End();
    }

    private static Operation Describe(ServiceOperation model)
    {
        var isReadOnly = Array.Exists(ReadOnlyPrefixes, prefix => model.Name.StartsWith(prefix, StringComparison.Ordinal));
        var algorithms =
            from member in model.Input.Members.Keys
            where member.EndsWith("EncryptionAlgorithm", StringComparison.Ordinal)
            select (member, JsonEncodedText.Encode(char.ToLowerInvariant(member[0]) + member[1..]));
        return new Operation(model, isReadOnly, [.. algorithms]);
    }

    // Writes the request's parameters. An omitted encryption algorithm is logged with its default.
    private static void WriteRequest(Utf8JsonWriter json, JsonObject input, Operation operation)
    {
        json.WritePropertyName("requestParameters"u8);
        if (operation.Model is null)
        {
            input.WriteTo(json);
            return;
        }

        json.WriteStartObject();
        TrailMembers.Write(json, input, operation.Model.Input, isResponse: false);
        foreach (var (member, name) in operation.Algorithms)
        {
            if (!input.ContainsKey(member))
            {
                json.WriteString(name, KeyKinds.Symmetric);
            }
        }

        json.WriteEndObject();
    }

    // As in CloudTrail, responseElements names the changed key even if the operation's answer does not.
    private static void WriteResponse(Utf8JsonWriter json, JsonObject? answer, Shape? shape, IList<string> keys)
    {
        if (answer is null || (answer.Count == 0 && keys.Count == 0))
        {
            json.WriteNull("responseElements"u8);
            return;
        }

        json.WriteStartObject("responseElements"u8);
        if (shape is not null)
        {
            TrailMembers.Write(json, answer, shape, isResponse: true);
        }

        if (keys.Count > 0 && !answer.ContainsKey("KeyId") && !answer.ContainsKey("KeyMetadata"))
        {
            json.WriteString("keyId"u8, keys[0]);
        }

        json.WriteEndObject();
    }

    private static void WriteKeys(Utf8JsonWriter json, IList<string> keyArns)
    {
        json.WriteStartArray("resources"u8);
        for (var at = 0; at < keyArns.Count; at++)
        {
            // An ARN ends with :ACCOUNT:key/ID.
            var upToAccount = keyArns[at].AsSpan(0, Math.Max(0, keyArns[at].LastIndexOf(':')));
            json.WriteStartObject();
            json.WriteString("accountId"u8, upToAccount[(upToAccount.LastIndexOf(':') + 1)..]);
            json.WriteString("type"u8, ResourceTypeOf(keyArns[at]));
            json.WriteString("ARN"u8, keyArns[at]);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <param name="Model">Null for KMIP, whose calls have only the input that the log shows.</param>
    /// <param name="Algorithms">Its members that name an encryption algorithm. The event has them even if the request omits them.</param>
    private sealed record Operation(ServiceOperation? Model, bool IsReadOnly, (string Member, JsonEncodedText Name)[] Algorithms);
}
