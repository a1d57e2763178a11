using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Trail;
using Strongroom.Trail;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Searches and verifies the logs of calls of all machines.</summary>
internal sealed class ActivityOperations(Layout layout, ConsoleFiles files, TimeProvider time)
{
    private const int MaxEvents = 20_000;

    private readonly TrailVerification _verification = new(Path.Combine(files.Folder, "verification.json"));

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Callers see the calls of their own account, and other accounts' calls about its keys. The first account also sees those without an account.</summary>
    public async Task<JsonObject> LookUpAsync(AwsCall call, CancellationToken cancel)
    {
        var limit = Math.Min(int.Parse(call.Input.Text("Limit"), CultureInfo.InvariantCulture), MaxEvents);
        var (user, key, action, show, account) = (Wanted("User"), Wanted("Key"), Wanted("Action"), Wanted("Show"), call.Caller.AccountId);
        var (request, ids) = (Wanted("Request"), Wanted("KeyIds").Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var (from, until) = (Moment("From") ?? DateTimeOffset.MinValue, Moment("Until") ?? DateTimeOffset.MaxValue);

        ulong[][] terms =
        [
            .. new[] { user, ids is [] ? key : "", request }.Where(IsWhole).Select(text => new[] { TrailTerms.Of(text) }),
            .. ids is [_, ..] && key.StartsWith("alias/", StringComparison.Ordinal)
                ?
                [
                    [.. ids.Append(key).Select(TrailTerms.Of)],
                ]
                : Array.Empty<ulong[]>(),
            .. show is "changes" or "refused"
                ?
                [
                    [show == "changes" ? TrailTerms.Change : TrailTerms.Failure],
                ]
                : Array.Empty<ulong[]>(),
        ];

        // Most other lines are rejected by their text, without being parsed. This works only for texts that JSON does not escape.
        string[] needed =
        [
            .. new[] { user.Split(':')[^1], ids is [] ? key : "", action, request }.Where(text =>
                text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '/' or ':')
            ),
        ];
        var logs = await DeploymentLogs.FetchAsync(layout, Patience, cancel);
        var events = logs.ReadNewest(
            new TrailSearch(Takes)
            {
                Terms = terms,
                Since = from,
                Until = until,
            },
            Takes,
            limit,
            cancel
        );
        return new JsonObject
        {
            ["Events"] = Members.Array(events.Select(line => JsonNode.Parse(line)!)),
            ["Verification"] = _verification.Last,
            ["Gaps"] = Members.Array(logs.Gaps.Where(gap => gap.Until >= from).Select(gap => (JsonNode)gap.Text)),
        };

        // The index finds whole names and ids. A search for a piece of one reads all events.
        bool IsWhole(string text) =>
            text.StartsWith("arn:", StringComparison.Ordinal)
            || Guid.TryParseExact(text, "D", out _)
            || (text.StartsWith("mrk-", StringComparison.Ordinal) && text.Length == 36)
            || (text == user && call.Rights.FindUser(account, user) is not null);

        string Wanted(string name) => call.Input.OptionalText(name) ?? "";

        DateTimeOffset? Moment(string name) => call.Input.OptionalText(name) is { } text ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture) : null;

        bool Takes(string line)
        {
            cancel.ThrowIfCancellationRequested();
            if (!Array.TrueForAll(needed, text => line.Contains(text, StringComparison.OrdinalIgnoreCase)) || Parse(line) is not { } logged)
            {
                return false;
            }

            var resources = (logged["resources"] as JsonArray ?? []).Select(resource => $"{resource?["ARN"]}").ToArray();
            return DateTimeOffset.TryParse($"{logged["eventTime"]}", CultureInfo.InvariantCulture, out var at)
                && at >= from
                && at < until
                && (
                    ($"{logged["recipientAccountId"]}" is { Length: > 0 } recipient ? recipient : call.Rights.FirstAccount) == account
                    || resources.Any(arn => arn.Split(':').ElementAtOrDefault(4) == account)
                )
                && (
                    IsUser($"{logged["userIdentity"]?["arn"] ?? logged["userIdentity"]?["invokedBy"]}", user)
                    || IsUser($"{logged["userIdentity"]?["sessionContext"]?["sourceIdentity"]}", user)
                )
                && Has(logged["requestID"], request)
                && Has(logged["eventName"], action)
                && ids.Append(key)
                    .Any(name => Has(logged["requestParameters"], name) || resources.Any(arn => arn.Contains(name, StringComparison.OrdinalIgnoreCase)))
                && show switch
                {
                    "changes" => $"{logged["readOnly"]}" == "false",
                    "refused" => logged["errorCode"] is not null,
                    "uses" => !Array.Exists(["Describe", "Get", "List", "KmipDiscover", "KmipGetAttribute", "KmipLocate", "KmipQuery"], reading =>
                        $"{logged["eventName"]}".StartsWith(reading, StringComparison.Ordinal)
                    ),
                    _ => true,
                };
        }
    }

    public async Task<JsonObject> VerifyAsync(CancellationToken cancel) =>
        _verification.Run(await DeploymentLogs.FetchAsync(layout, Patience, cancel), time.GetUtcNow());

    // The ARN of bob must not find bobby.
    private static bool IsUser(string arn, string wanted) =>
        wanted.StartsWith("arn:", StringComparison.Ordinal)
            ? Partitions.Stored(arn) == Partitions.Stored(wanted)
            : arn.Contains(wanted, StringComparison.OrdinalIgnoreCase);

    private static bool Has(JsonNode? value, string text) =>
        text.Length == 0
        || value switch
        {
            JsonObject members => members.Any(member => Has(member.Value, text)),
            JsonArray items => items.Any(item => Has(item, text)),
            _ => $"{value}".Contains(text, StringComparison.OrdinalIgnoreCase),
        };

    // A damaged line must not hide the others. The verification reports it.
    private static JsonObject? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line) as JsonObject;
        }
        catch (System.Text.Json.JsonException)
        {
            return null;
        }
    }
}
