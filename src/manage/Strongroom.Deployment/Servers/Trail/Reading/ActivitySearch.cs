using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Logging;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Selects calls for the console. Each name that the console shows finds its calls. Empty members match all calls.</summary>
/// <param name="account">The reader's account. It sees its own calls, and other accounts' calls about its keys.</param>
/// <param name="firstAccount">The account that also sees the calls without an account.</param>
public sealed class ActivitySearch(string account, string firstAccount)
{
    private static readonly string[] ReadOnlyPrefixes = ["Describe", "Get", "List", "KmipDiscover", "KmipGetAttribute", "KmipLocate", "KmipQuery"];

    /// <summary>An ARN, a name of <see cref="TrueCaller"/>, an access key's id, or a part of an ARN.</summary>
    public string User { get; init; } = "";

    /// <summary>Whether <see cref="User"/> is the whole name of a user, so that the index can find it.</summary>
    public bool IsKnownUser { get; init; }

    /// <summary>An alias or its ARN must match exactly. Other texts can match a part of a parameter or resource.</summary>
    public string Target { get; init; } = "";

    /// <summary>The ids or ARNs of the keys that the alias in <see cref="Target"/> names or has named.</summary>
    public IReadOnlyList<string> KeysOfAlias { get; init; } = [];

    public string Operation { get; init; } = "";

    public string Request { get; init; } = "";

    /// <summary>"changes", "refused" or "uses". Other texts select all calls.</summary>
    public string Show { get; init; } = "";

    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    // Null if the target is not the whole name of a key.
    private KeySelection? Key =>
        KeySelection.IsAlias(Target) || IsKeyOrRequestId(Target) || IsKeyArn(Target) ? new(Target) { KeysOfAlias = KeysOfAlias, Account = account } : null;

    // Texts that every matching line contains. They reject most other lines without parsing them.
    private string[] RequiredTexts => field ??= ListRequiredTexts();

    /// <summary>Builds the search, with index terms where possible. The index finds callers, keys and requests by
    /// their names or ids, but not by arbitrary text. A search without terms reads all events.</summary>
    public TrailSearch ToSearch()
    {
        var isWholeArn = Target.Split(':') is ["arn", _, "kms" or "kmip", _, _, [.., not '/']];
        ulong[] termsOfArn = isWholeArn ? [TrailTerms.Of(Target)] : [];
        ulong[][] groups =
        [
            IsKnownUser || IsArn(User) ? [TrailTerms.Of(User)] : [],
            IsKeyOrRequestId(Request) ? [TrailTerms.Of(Request)] : [],
            Key?.Terms ?? termsOfArn,
            Show is "changes" ? [TrailTerms.Change] : [],
            Show is "refused" ? [TrailTerms.Failure] : [],
        ];
        return new(Matches)
        {
            Terms = Array.FindAll(groups, group => group.Length > 0),
            Since = Since,
            Until = Until,
        };
    }

    public bool Matches(string line)
    {
        try
        {
            return Array.TrueForAll(RequiredTexts, text => line.Contains(text, StringComparison.OrdinalIgnoreCase))
                && JsonNode.Parse(line) is JsonObject logged
                && Matches(logged, line)
                && CanSerialize(logged);
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException or ArgumentException)
        {
            return false; // A damaged line must not hide the others. The verification reports it.
        }

        // An escape \ud… can be an invalid surrogate. ToJsonString then throws now, instead of later in a web page.
        bool CanSerialize(JsonObject logged) => !line.Contains("\\ud", StringComparison.OrdinalIgnoreCase) || logged.ToJsonString().Length > 0;
    }

    // Returns texts that the raw JSON line of every matching event must contain.
    private string[] ListRequiredTexts()
    {
        var endOfTarget = KeysOfAlias.Count == 0 ? Target.Split(':', '/')[^1] : "";
        string[] texts = [User.Split(':')[^1], endOfTarget, Operation, Request];
        return Array.FindAll(texts, text => text.All(IsNeverEscapedInJson));

        static bool IsNeverEscapedInJson(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '/';
    }

    private static bool IsKeyOrRequestId(string text) =>
        Guid.TryParseExact(text, "D", out _) || (text.StartsWith("mrk-", StringComparison.Ordinal) && text.Length == 36);

    private static bool IsKeyArn(string text) => text.Split(':') is ["arn", _, "kms", ..] && IsKeyOrRequestId(LoggedCall.IdIn(text));

    private static bool IsArn(string text) => text.StartsWith("arn:", StringComparison.Ordinal);

    private static bool ContainsText(JsonNode? value, string text) =>
        text.Length == 0
        || value switch
        {
            JsonObject members => members.Any(member => ContainsText(member.Value, text)),
            JsonArray items => items.Any(item => ContainsText(item, text)),
            _ => $"{value}".Contains(text, StringComparison.OrdinalIgnoreCase),
        };

    // Whether the call was signed with this access key, or has created it.
    private static bool HasAccessKey(JsonObject logged, string id) =>
        LoggedCaller.IsKeyId(id) && ($"{logged["userIdentity"]?["accessKeyId"]}" == id || ContainsText(logged["responseElements"], id));

    private bool Matches(JsonObject logged, string line)
    {
        var resources = (logged["resources"] as JsonArray ?? []).Select(resource => $"{resource?["ARN"]}").ToArray();
        var recipient = $"{logged["recipientAccountId"]}" is { Length: > 0 } named ? named : firstAccount;
        return DateTimeOffset.TryParse($"{logged["eventTime"]}", CultureInfo.InvariantCulture, out var eventTime)
            && eventTime >= Since
            && eventTime < Until
            && (recipient == account || resources.Any(arn => AccountOf(arn) == account))
            && HasUser(logged)
            && ContainsText(logged["requestID"], Request)
            && ContainsText(logged["eventName"], Operation)
            && IsAboutTarget()
            && IsShown(logged);

        static string? AccountOf(string arn) => arn.Split(':').ElementAtOrDefault(4);

        bool IsAboutTarget()
        {
            if (Key is not { } key)
            {
                return HasTarget(logged, resources, recipient);
            }

            return LoggedCall.TryParse(line) is { } call && key.Matches(call with { Account = recipient });
        }
    }

    private bool IsShown(JsonObject logged) =>
        Show switch
        {
            "changes" => $"{logged["readOnly"]}" == "false",
            "refused" => logged["errorCode"] is not null,
            "uses" => !Array.Exists(ReadOnlyPrefixes, reading => $"{logged["eventName"]}".StartsWith(reading, StringComparison.Ordinal)),
            _ => true,
        };

    // An ARN must match exactly, so that ".../bob" does not find ".../bobby". Other texts can match a part of an ARN.
    private bool HasUser(JsonObject logged)
    {
        var caller = TrueCaller.Of(logged);
        var role = $"{logged["userIdentity"]?["sessionContext"]?["sessionIssuer"]?["arn"]}";
        if (IsArn(User))
        {
            return Array.Exists([caller.Arn, caller.AssumedBy, caller.FullName, role], arn => Partitions.ToStored(arn) == Partitions.ToStored(User));
        }

        return Array.Exists([caller.Arn, caller.AssumedBy], arn => arn.Contains(User, StringComparison.OrdinalIgnoreCase))
            || caller.IsNamed(User, account)
            || HasAccessKey(logged, User);
    }

    private bool HasTarget(JsonObject logged, string[] resources, string recipient)
    {
        // IAM's calls name a user, role or group without its ARN.
        if (Target.Split(':') is ["arn", _, "iam", "", var owner, var path] && path.Split('/') is [var kind, .., var name])
        {
            var parameters = logged["requestParameters"] as JsonObject ?? [];
            var isNamed = owner == recipient && $"{parameters[kind + "Name"]}" == name;
            var arns = parameters.Select(member => $"{member.Value}").Concat(resources);
            return isNamed || arns.Any(arn => Partitions.ToStored(arn) == Partitions.ToStored(Target));
        }

        return ContainsText(logged["requestParameters"], Target)
            || resources.Any(arn => arn.Contains(Target, StringComparison.OrdinalIgnoreCase))
            || HasAccessKey(logged, Target);
    }
}
