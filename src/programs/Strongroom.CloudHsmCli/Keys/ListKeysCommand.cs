using System.Globalization;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key list: prints a page of matching keys, with the user's own keys first. The next token is an offset.</summary>
internal static class ListKeysCommand
{
    private static readonly Option<string[]> Filter = CommonOptions.Filter(required: false);
    private static readonly Option<int> MaxItems = new("--max-items")
    {
        Description = "keys in a page",
        HelpName = "N",
        DefaultValueFactory = _ => 10,
    };
    private static readonly Option<string?> StartingToken = new("--starting-token") { Description = "next_token of the previous page", HelpName = "TOKEN" };
    private static readonly Option<bool> Verbose = new("--verbose", "-v") { Description = "show all attributes" };

    public static Option[] PageOptions => [MaxItems, StartingToken, Verbose];

    public static Command Create(CommandShell shell) => shell.Define("list", "List keys", RunAsync, [Filter, .. PageOptions]);

    private static Task<JsonNode> RunAsync(Call call) =>
        ListPageAsync(call, call.Get(Filter) is { Length: > 0 } terms ? KeyFilter.Parse(terms) : KeyFilter.Everything);

    public static async Task<JsonNode> ListPageAsync(Call call, KeyFilter filter)
    {
        var start = ParseToken(call.Get(StartingToken) ?? "0");
        var count = call.Get(MaxItems);
        if (count < 1)
        {
            throw new CommandRefusedException("--max-items must be at least 1");
        }

        var session = await call.SessionAsync();
        var wantsDetails = call.Get(Verbose);
        var (total, keys) = await filter.FindAsync(session, start, count, wantsDetails ? KeyView.Types : KeyView.BriefTypes, call.Cancel);
        var shown = wantsDetails
            ? await KeyView.DescribeFullyAsync(session, keys, call.Cancel)
            : [.. keys.Select(key => KeyView.DescribeBriefly(key.Handle, key.Attributes))];
        var answer = new JsonObject
        {
            ["matched_keys"] = new JsonArray([.. shown]),
            ["total_key_count"] = total,
            ["returned_key_count"] = keys.Count,
        };
        if (start + keys.Count < total && keys.Count > 0)
        {
            answer["next_token"] = (start + keys.Count).ToString(CultureInfo.InvariantCulture);
        }

        return answer;
    }

    private static int ParseToken(string token) =>
        int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var start)
            ? start
            : throw new CommandRefusedException($"--starting-token must be the next_token of the previous page, not {token}");
}
