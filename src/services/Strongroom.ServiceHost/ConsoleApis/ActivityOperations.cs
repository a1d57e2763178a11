using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Kms;
using Strongroom.Kms;
using Strongroom.Kms.Trail;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Searches and verifies the KMS's log of calls together with the console's own log.</summary>
internal sealed class ActivityOperations(Layout layout, ConsoleFiles files, TimeProvider time)
{
    private const int MaxEvents = 20_000;

    private readonly TrailVerification _verification = new(Path.Combine(files.Folder, "verification.json"));

    public string OwnTrail { get; } = Path.Combine(files.Folder, "trail");

    private string[] Folders => [KmsSetup.TrailIn(new KmsFiles(layout).Folder), OwnTrail];

    /// <summary>Returns the newest matching events of each log. Callers see the calls of their own account, and other accounts' calls about its keys.</summary>
    public Task<JsonObject> LookUpAsync(AwsCall call, CancellationToken cancel)
    {
        var limit = Math.Min(int.Parse(call.Input.Text("Limit"), CultureInfo.InvariantCulture), MaxEvents);
        var (user, key, action, show, account) = (Wanted("User"), Wanted("Key"), Wanted("Action"), Wanted("Show"), call.Caller.AccountId);
        var request = Wanted("Request");
        var (from, until) = (Moment("From") ?? DateTimeOffset.MinValue, Moment("Until") ?? DateTimeOffset.MaxValue);

        // Most lines are rejected by their text, without being parsed. This works only for texts that JSON does not escape.
        string[] needed =
        [
            .. new[] { user.Split(':')[^1], key, action, account, request }.Where(text =>
                text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '/' or ':')
            ),
            show == "changes" ? "\"readOnly\":false"
            : show == "refused" ? "\"errorCode\""
            : "",
        ];
        var events = Folders.SelectMany(folder =>
            TrailFiles.ReadNewest(folder, limit, Takes, day => day >= DayOf(from).AddDays(from == DateTimeOffset.MinValue ? 0 : -1) && day <= DayOf(until))
        );
        return Task.FromResult(
            new JsonObject { ["Events"] = Members.Array(events.Select(line => JsonNode.Parse(line)!)), ["Verification"] = _verification.Last }
        );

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
                && ($"{logged["recipientAccountId"]}" == account || resources.Any(arn => arn.Split(':').ElementAtOrDefault(4) == account))
                && IsUser($"{logged["userIdentity"]?["arn"]}", user)
                && Has(logged["requestID"], request)
                && Has(logged["eventName"], action)
                && (Has(logged["requestParameters"], key) || resources.Any(arn => arn.Contains(key, StringComparison.OrdinalIgnoreCase)))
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

    public JsonObject Verify() => _verification.Run(Folders[0], OwnTrail, time.GetUtcNow());

    // The ARN of bob must not find bobby.
    private static bool IsUser(string arn, string wanted) =>
        wanted.StartsWith("arn:", StringComparison.Ordinal)
            ? Partitions.Stored(arn) == Partitions.Stored(wanted)
            : arn.Contains(wanted, StringComparison.OrdinalIgnoreCase);

    private static DateOnly DayOf(DateTimeOffset moment) => DateOnly.FromDateTime(moment.UtcDateTime);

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
