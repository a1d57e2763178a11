using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Kms;
using Strongroom.Files;
using Strongroom.Kms;
using Strongroom.Kms.Trail;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Searches and verifies the KMS's log of calls together with the console's own log.</summary>
internal sealed class ActivityOperations(Layout layout, ConsoleFiles files, TimeProvider time)
{
    private const int MaxEvents = 20_000;

    private readonly string _verification = Path.Combine(files.Folder, "verification.json");

    public string OwnTrail { get; } = Path.Combine(files.Folder, "trail");

    private string[] Folders => [KmsSetup.TrailIn(new KmsFiles(layout).Folder), OwnTrail];

    /// <summary>Returns the newest matching events of each log. Callers see the calls of their own account, and other accounts' calls about its keys.</summary>
    public Task<JsonObject> LookUpAsync(AwsCall call, CancellationToken cancel)
    {
        var limit = Math.Min(int.Parse(call.Input.Text("Limit"), CultureInfo.InvariantCulture), MaxEvents);
        var (user, key, action, show, account) = (Wanted("User"), Wanted("Key"), Wanted("Action"), Wanted("Show"), call.Caller.AccountId);
        var (from, until) = (Moment("From") ?? DateTimeOffset.MinValue, Moment("Until") ?? DateTimeOffset.MaxValue);

        // Most lines are rejected by their text, without being parsed. This works only for texts that JSON does not escape.
        string[] needed =
        [
            .. new[] { user, key, action, account }.Where(text => text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '/' or ':')),
            show == "changes" ? "\"readOnly\":false"
            : show == "refused" ? "\"errorCode\""
            : "",
        ];
        var events = Folders.SelectMany(folder =>
            TrailFiles.ReadNewest(folder, limit, Takes, day => day >= DayOf(from).AddDays(from == DateTimeOffset.MinValue ? 0 : -1) && day <= DayOf(until))
        );
        return Task.FromResult(
            new JsonObject
            {
                ["Events"] = Members.Array(events.Select(line => JsonNode.Parse(line)!)),
                ["Verification"] = File.Exists(_verification) ? SavedJson.ReadNode(_verification) : null,
            }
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
                && Has(logged["userIdentity"]?["arn"], user)
                && Has(logged["eventName"], action)
                && (Has(logged["requestParameters"], key) || resources.Any(arn => arn.Contains(key, StringComparison.OrdinalIgnoreCase)))
                && show switch
                {
                    "changes" => $"{logged["readOnly"]}" == "false",
                    "refused" => logged["errorCode"] is not null,
                    "uses" => !Array.Exists(["Describe", "Get", "List"], reading => $"{logged["eventName"]}".StartsWith(reading, StringComparison.Ordinal)),
                    _ => true,
                };
        }
    }

    /// <summary>Checks the hash chains, and stores the result for later searches.</summary>
    public JsonObject Verify()
    {
        var results = Folders.Select(TrailFiles.Verify).ToArray();
        var result = new JsonObject
        {
            ["Time"] = Members.Seconds(time.GetUtcNow()),
            ["Events"] = results.Sum(one => one.Events),
            ["Break"] = results.Select(one => one.Break).FirstOrDefault(place => place is not null),
        };
        PrivateFile.Write(_verification, result.ToJsonString());
        return result;
    }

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
