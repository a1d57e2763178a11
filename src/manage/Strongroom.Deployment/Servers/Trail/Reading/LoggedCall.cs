using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>The parts of a CloudTrail event by which calls are selected and shown. Missing parts are empty.</summary>
/// <param name="Time">When the server answered.</param>
/// <param name="Caller">The ARN of the user or of the role's session.</param>
/// <param name="AssumedBy">The ARN of the user who assumed the role.</param>
/// <param name="Keys">The ARNs of the keys that the call used.</param>
/// <param name="NamedKey">The key as the request names it: an id, an ARN or an alias.</param>
public sealed record LoggedCall(
    DateTimeOffset Time,
    string Caller,
    string AssumedBy,
    string Operation,
    IReadOnlyList<string> Keys,
    string NamedKey,
    string Error,
    string Request
)
{
    public const string AliasPrefix = "alias/";

    private static readonly string[] OtherKeyParameters = ["aliasName", "targetKeyId", "sourceKeyId", "destinationKeyId"];

    /// <summary>The keys and aliases that the request names besides <see cref="NamedKey"/>.</summary>
    public IReadOnlyList<string> OtherNames { get; init; } = [];

    public string Region { get; init; } = "";

    /// <summary>The caller's account.</summary>
    public string Account { get; init; } = "";

    /// <summary>The user's name, or <c>ROLE/SESSION</c>.</summary>
    public string User => NameIn(Caller);

    /// <summary>Whether the caller is a session of a role. Otherwise the slashes in <see cref="User"/> belong to a path.</summary>
    public bool IsSession => Caller.Contains(":assumed-role/", StringComparison.Ordinal);

    /// <summary>The alias by which the request names the key. Null if it does not use an alias.</summary>
    public string? NamedAlias => ResourceOf(NamedKey).StartsWith(AliasPrefix, StringComparison.Ordinal) ? ResourceOf(NamedKey) : null;

    /// <exception cref="RefusalException">The line is not an event.</exception>
    public static LoggedCall Parse(string line) =>
        TryParse(line) ?? throw new RefusalException("A line of the trail is damaged.", "`strongroom trail verify` shows where.");

    /// <summary>Returns null if the line is not an event.</summary>
    public static LoggedCall? TryParse(string line)
    {
        try
        {
            var call = JsonNode.Parse(line) ?? throw new JsonException();
            var caller = call["userIdentity"];
            return new LoggedCall(
                DateTimeOffset.Parse(Text(call["eventTime"]), CultureInfo.InvariantCulture),
                Text(caller?["arn"] ?? caller?["invokedBy"] ?? caller?["accessKeyId"]),
                Text(caller?["sessionContext"]?["sourceIdentity"]),
                Text(call["eventName"]),
                [.. call["resources"]?.AsArray().Select(resource => Text(resource?["ARN"])) ?? []],
                Text(call["requestParameters"]?["keyId"]),
                Text(call["errorCode"]),
                Text(call["requestID"] ?? call["eventID"])
            )
            {
                OtherNames = [.. OtherKeyParameters.Select(name => call["requestParameters"]?[name]?.ToString()).OfType<string>()],
                Region = Text(call["awsRegion"]),
                Account = Text(call["recipientAccountId"]),
            };
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns what follows the resource's type in an ARN: a name, a key's id or <c>ROLE/SESSION</c>. Other texts are returned unchanged.</summary>
    public static string NameIn(string arn) => arn.StartsWith("arn:", StringComparison.Ordinal) ? ResourceOf(arn).Split('/', 2)[^1] : arn;

    /// <summary>Returns the id in the ARN of a key or KMIP object. Other texts are returned unchanged.</summary>
    public static string IdIn(string arn) => arn.Split(':') is ["arn", _, "kmip", ..] ? arn.Split('/')[^1] : NameIn(arn);

    /// <summary>Returns the last part of an ARN, such as <c>alias/orders</c>. Other texts are returned unchanged.</summary>
    public static string ResourceOf(string arn) => arn.Split(':', 6) is ["arn", _, _, _, _, var resource] ? resource : arn;

    private static string Text(JsonNode? value) => value?.GetValue<string>() ?? "";
}
