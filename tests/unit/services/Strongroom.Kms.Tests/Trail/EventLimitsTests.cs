using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Trail;

namespace Strongroom.Kms.Tests.Trail;

/// <summary>Large and refused calls get only little of the log, whichever way their events take.</summary>
public sealed class EventLimitsTests : IDisposable
{
    private static readonly string Alias = "alias/" + new string('a', 250);

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _time = new();
    private readonly TrailLog _log;

    public EventLimitsTests() => _log = new(_folder.Path, long.MaxValue, _time);

    private JsonNode[] Logged => [.. TrailSearch.All.Read(_folder.Path).Select(line => JsonNode.Parse(line)!)];

    public void Dispose()
    {
        _log.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(1, 1, 100_000, "x")]
    [InlineData(1, 50_000, 1, "x")]
    [InlineData(5_000, 1, 1, "x")]
    [InlineData(50, 200, 200, "<")]
    [InlineData(3, 999, 999, "a😀")]
    public async Task Large_call_is_cut_and_keeps_its_caller_and_key(int entries, int name, int value, string letter)
    {
        var call = Call(User("app"), "ValidationException");
        call["errorMessage"] = Text(value);
        call["requestParameters"]!["encryptionContext"] = new JsonObject(
            Enumerable.Range(0, entries).Select(at => KeyValuePair.Create($"{Text(name)}{at}", (JsonNode?)Text(value)))
        );
        var bytes = BytesOf(call);

        _log.Append(bytes);
        await new TrailQueue(_log).AppendAsync(bytes, areOthersBusy: true);
        using var place = _log.Reserve(bytes.Length);
        place.Append(bytes);

        Assert.Equal(3, Logged.Length);
        Assert.All(Logged, logged =>
        {
            logged.AsObject().Remove("chain");
            Assert.InRange(logged.ToJsonString().Length, 1, EventLimits.MaxBytes);
            Assert.Equal((Alias, "app"), ($"{logged["requestParameters"]!["keyId"]}", $"{logged["userIdentity"]!["arn"]}"));
            Assert.Equal(bytes.Length, (int)logged["additionalEventData"]!["cutFromBytes"]!);
        });

        string Text(int count) => string.Concat(Enumerable.Repeat(letter, count));
    }

    [Theory]
    [InlineData("AwsApiCall", true, null, true, false)]
    [InlineData("AwsApiCall", true, "KMSInternalException", true, true)]
    [InlineData("AwsApiCall", false, null, false, false)]
    [InlineData("AwsApiCall", false, "MalformedPolicyDocumentException", true, true)]
    [InlineData("AwsApiCall", false, "KMSInternalException", false, false)]
    [InlineData("AwsConsoleAction", false, "LoginRefused", true, true)]
    [InlineData("AwsConsoleAction", false, "OutcomeUnknown", false, false)]
    [InlineData("Command", false, "CommandFailed", false, false)]
    public void Only_calls_without_a_change_are_cut_to_4_KiB_and_only_refusals_are_counted(
        string type,
        bool isReadOnly,
        string? error,
        bool isCut,
        bool isCounted
    )
    {
        const int Calls = EventLimits.MaxAnonymousRefusals + 1;
        var call = Call([], error);
        (call["eventType"], call["readOnly"]) = (type, isReadOnly);
        call["requestParameters"]!["policy"] = new string('x', EventLimits.MaxBytes);
        call["requestParameters"]!["errorCode"] = "chosen by the caller";
        for (var at = 0; at < Calls; at++)
        {
            _log.Append(BytesOf(call));
        }

        Assert.Equal((isCut, isCounted), (Logged[0]["additionalEventData"] is not null, Logged.Length < Calls));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Flood_of_one_role_is_counted_and_hides_no_other_call(bool stops)
    {
        for (var at = 0; at < EventLimits.MaxRefusals + 50; at++)
        {
            _log.Append(BytesOf(Call(Session(at), "AccessDeniedException")));
        }

        _log.Append(BytesOf(Call(User("bob"), "AccessDeniedException")));
        _log.Append(BytesOf(Call(Session(0), null)));
        _time.Advance(TimeSpan.FromSeconds(stops ? 0 : 1));
        await new TrailMarker(_log, (_, _) => Task.FromResult<MarkSignature?>(null), _time) { Writer = () => ("a", "") }.RunAsync(
            stops,
            CancellationToken.None
        );

        var last = Logged[EventLimits.MaxRefusals..];
        Assert.Equal(["bob", "role/0", $"role/{EventLimits.MaxRefusals + 49}"], last.Select(logged => $"{logged["userIdentity"]!["arn"]}"));
        Assert.Equal(49, (int)last[2]["additionalEventData"]!["refusalsNotLogged"]!);

        static JsonObject Session(int number) =>
            new()
            {
                ["arn"] = $"role/{number}",
                ["sessionContext"] = new JsonObject { ["sessionIssuer"] = User("role") },
            };
    }

    [Theory]
    [InlineData(1)]
    [InlineData(CountedRefusals.MaxKinds + 5)]
    public async Task Search_for_a_key_learns_of_its_refusals_during_a_flood_on_other_keys(int others)
    {
        var flood = Enumerable.Range(0, 3 * EventLimits.MaxAnonymousRefusals).Select(at => $"other{at % others}").ToArray();
        foreach (var key in flood.Concat(["wanted", "wanted"]).Concat(flood))
        {
            var call = Call([], "AccessDeniedException");
            (call["eventTime"], call["requestParameters"]!["keyId"]) = ("2030-01-01T00:00:00Z", key);
            _log.Append(BytesOf(call));
        }

        await new TrailMarker(_log, (_, _) => Task.FromResult<MarkSignature?>(null), _time) { Writer = () => ("a", "") }.RunAsync(true, CancellationToken.None);
        List<(DateTimeOffset, DateTimeOffset)> periods = [];
        var search = new TrailSearch(line => line.Contains("wanted", StringComparison.Ordinal))
        {
            Terms =
            [
                [TrailTerms.Of("wanted")],
            ],
        };

        Assert.Equal(others == 1 ? 1 : 0, search.WithCountedPeriods(periods).Read(_folder.Path).Count());
        Assert.Single(periods);
        Assert.InRange(Logged.Length, 1, EventLimits.MaxAnonymousRefusals + CountedRefusals.MaxKinds + 1);
    }

    [Theory]
    [InlineData(3000, 128)]
    [InlineData(1, 200_000)]
    [InlineData(100, 2000)]
    public void Large_change_is_cut_and_keeps_its_key_and_policy(int entries, int length)
    {
        var (call, policy) = (Call(User("app"), null), new string('p', 32_768));
        var texts = Enumerable.Range(0, entries).Select(at => at + new string('x', length)).ToArray();
        call["readOnly"] = false;
        call["requestParameters"]!["tagKeys"] = new JsonArray([.. texts.Select(text => (JsonNode)text)]);
        call["requestParameters"]!["constraints"] = new JsonObject(texts.Select(text => KeyValuePair.Create(text, (JsonNode?)"v")));
        call["requestParameters"]!["policy"] = policy;
        _log.Append(BytesOf(call));

        var logged = Assert.Single(Logged);
        Assert.InRange(logged.ToJsonString().Length - policy.Length, 1, EventLimits.MaxChangeBytes);
        Assert.Equal((Alias, policy), ($"{logged["requestParameters"]!["keyId"]}", $"{logged["requestParameters"]!["policy"]}"));
        Assert.NotNull(logged["additionalEventData"]!["cutFromBytes"]);
    }

    private static JsonObject User(string arn) => new() { ["arn"] = arn };

    private static byte[] BytesOf(JsonObject call) => Encoding.UTF8.GetBytes(call.ToJsonString());

    private static JsonObject Call(JsonObject caller, string? error) =>
        new()
        {
            ["userIdentity"] = caller,
            ["errorCode"] = error,
            ["requestParameters"] = new JsonObject { ["keyId"] = Alias },
            ["readOnly"] = true,
            ["eventType"] = "AwsApiCall",
        };
}
