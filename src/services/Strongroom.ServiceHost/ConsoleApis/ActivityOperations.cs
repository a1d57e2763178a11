using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Searches and verifies the logs of calls of all machines.</summary>
internal sealed class ActivityOperations(Layout layout, ConsoleFiles files, TimeProvider time)
{
    private const int MaxEvents = 20_000;

    private readonly TrailVerification _verification = new(Path.Combine(files.Folder, "verification.json"));

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Callers see their own account's calls, and other accounts' calls to its keys.</summary>
    /// <remarks>The first account also sees calls that have no account.</remarks>
    public async Task<JsonObject> LookUpAsync(AwsCall call, CancellationToken cancel)
    {
        var limit = Math.Min(int.Parse(call.Input.Text("Limit"), CultureInfo.InvariantCulture), MaxEvents);
        var logs = await DeploymentLogs.FetchAsync(layout, FetchTimeout, cancel);
        var keyIds = TextOrEmpty("KeyIds").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var key = new KeySelection(TextOrEmpty("Key")) { KeysOfAlias = keyIds, Account = call.Caller.AccountId }.WithHistory(logs.Read);
        var search = new ActivitySearch(call.Caller.AccountId, call.Rights.FirstAccount ?? "")
        {
            User = TextOrEmpty("User"),
            IsKnownUser = call.Rights.FindUser(call.Caller.AccountId, TextOrEmpty("User")) is not null,
            Target = TextOrEmpty("Key"),
            KeysOfAlias = key.KeysOfAlias,
            Operation = TextOrEmpty("Action"),
            Request = TextOrEmpty("Request"),
            Show = TextOrEmpty("Show"),
            Since = TimeOf("From") ?? DateTimeOffset.MinValue,
            Until = TimeOf("Until") ?? DateTimeOffset.MaxValue,
        };
        var events = logs.ReadNewest(search.ToSearch(), search.Matches, limit, cancel);
        var gaps = logs.GapsIn(search.Since, search.Until).Union(key.GapsInHistory(logs)).ToArray();
        return new JsonObject
        {
            ["Events"] = Members.Array(events.Select(line => JsonNode.Parse(line)!)),
            ["Verification"] = _verification.Last,
            ["Gaps"] = Members.TextArray(gaps.Select(gap => gap.Text)),
            ["Uncovered"] = Members.Array(gaps.Select(gap => (JsonNode)gap.ToJson())),
            ["HasOtherMachines"] = logs.HasOtherMachines,
        };

        string TextOrEmpty(string name) => call.Input.OptionalText(name) ?? "";

        DateTimeOffset? TimeOf(string name) => call.Input.OptionalText(name) is { } text ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture) : null;
    }

    public async Task<JsonObject> VerifyAsync(CancellationToken cancel) =>
        _verification.Run(await DeploymentLogs.FetchAsync(layout, FetchTimeout, cancel), time.GetUtcNow());
}
