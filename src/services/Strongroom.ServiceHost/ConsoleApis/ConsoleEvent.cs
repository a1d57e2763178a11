using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Logging;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>An event of the console. All texts that a person can choose are cut, because management events are kept for long.</summary>
/// <param name="caller">Null for a person whom the identity provider knows, but who got no role.</param>
internal sealed class ConsoleEvent(DelegatedCall call, Caller? caller)
{
    // In characters. An accepted policy is logged whole. A person needs no permission to cause a refusal, so its parameters get much less.
    private const int MaxAccepted = ConsoleApi.MaxText;
    private const int MaxMessage = 1024;
    private const int MaxText = 256;

    public JsonObject Json { get; } =
        new()
        {
            ["eventVersion"] = CallLog.Version,
            ["userIdentity"] = caller is null
                ? new JsonObject { ["invokedBy"] = $"{call.SessionName} (company login)" }
                : new JsonObject
                {
                    ["type"] = caller.RoleArn is null ? "IAMUser" : "AssumedRole",
                    ["principalId"] = caller.UserId,
                    ["arn"] = caller.Arn,
                    ["accountId"] = caller.AccountId,
                },
            ["eventSource"] = $"{call.Api}.amazonaws.com",
            ["eventName"] = call.Operation,
            ["awsRegion"] = Truncate(call.Region, MaxText),
            ["sourceIPAddress"] = call.Address,
            ["userAgent"] = Truncate(call.UserAgent ?? "", MaxMessage),
            ["requestParameters"] = ParametersOf(call.Input, call.Kind == DelegatedKind.Act ? MaxText : MaxAccepted),
            ["readOnly"] = false,
            ["eventType"] = "AwsConsoleAction",
            ["recipientAccountId"] = caller?.AccountId,
        };

    /// <param name="outcome">Null if the console has not reported it.</param>
    public void AddOutcome(OperationOutcome? outcome)
    {
        outcome ??= new OperationOutcome(call.Operation, [], OperationOutcome.Unknown, "The console did not report the outcome.");
        Json["eventName"] = outcome.Operation;
        Json["requestParameters"] = ParametersOf(call.Input.Concat(outcome.Details), MaxText);
        if (outcome.Code is not null)
        {
            Json["errorCode"] = outcome.Code;
            Json["errorMessage"] = Truncate(outcome.Message, MaxText);
        }
    }

    public void Finish(DelegatedAnswer answer, DateTimeOffset now)
    {
        Json["eventTime"] = EventWriter.TimeText(now);
        Json["requestID"] = answer.Request;
        Json["eventID"] = answer.Request;
        if (answer.Output?["Credentials"] is { } issued)
        {
            // As in STS's events. The id also appears in the events of all calls with these credentials.
            var shown = new JsonObject { ["accessKeyId"] = issued["AccessKeyId"]!.DeepClone(), ["expiration"] = issued["Expiration"]!.DeepClone() };
            Json["responseElements"] = new JsonObject { ["credentials"] = shown };
        }

        if (answer.Output is null)
        {
            Json["errorCode"] = answer.Code;
            Json["errorMessage"] = Truncate(answer.Message, MaxMessage);
            Json["requestParameters"] = ParametersOf(call.Input, MaxText);
        }
    }

    private static JsonObject ParametersOf(IEnumerable<KeyValuePair<string, JsonNode?>> members, int max) =>
        new(members.Select(member => KeyValuePair.Create(char.ToLowerInvariant(member.Key[0]) + member.Key[1..], Truncate(member.Value, max))));

    // Copies a value, and shortens each text to `max` characters. A surrogate pair is never split.
    private static JsonNode? Truncate(JsonNode? value, int max) =>
        value switch
        {
            JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Truncate(member.Value, max)))),
            JsonArray items => new JsonArray([.. items.Select(item => Truncate(item, max))]),
            JsonValue leaf when leaf.TryGetValue(out string? text) && text.Length > max => Cut(text, max),
            _ => value?.DeepClone(),
        };

    private static string Cut(string text, int max) => text[..(char.IsLowSurrogate(text[max]) ? max - 1 : max)] + "…";
}
