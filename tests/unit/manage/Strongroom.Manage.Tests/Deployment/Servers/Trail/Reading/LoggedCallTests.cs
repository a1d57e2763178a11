using System.Text.Json.Nodes;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

/// <summary>One logged call, as the parser and the filters of the command and the console see it.</summary>
public sealed class LoggedCallTests
{
    private const string Session = "arn:aws:sts::111:assumed-role/ops/bob";
    private const string Alice = "arn:aws:iam::333:user/team/alice";
    private const string Id = "1234abcd-12ab-34cd-56ef-1234567890ab";
    private const string Key = $"arn:aws:kms:xx-west-1:222:key/{Id}";
    private const string Request = "99999999-12ab-34cd-56ef-1234567890ab";

    private const string Line = $$"""
        {
          "eventTime": "2030-01-01T00:00:00Z", "eventName": "ReEncrypt", "awsRegion": "xx-west-1", "recipientAccountId": "111",
          "errorCode": "DeniedException", "requestID": "{{Request}}", "eventID": "event",
          "userIdentity": { "arn": "{{Session}}", "invokedBy": "service", "sessionContext": { "sourceIdentity": "{{Alice}}" } },
          "requestParameters": { "keyId": "alias/named", "aliasName": "alias/a", "targetKeyId": "t", "sourceKeyId": "s", "destinationKeyId": "d" },
          "resources": [ { "ARN": "{{Key}}" } ]
        }
        """;

    private static readonly DateTimeOffset Time = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static LoggedCall Call => LoggedCall.Parse(Line);

    [Fact]
    public void Parse_fills_each_member_from_its_field()
    {
        var call = Call;

        Assert.Equal((Time, Session, Alice, "ReEncrypt", "DeniedException"), (call.Time, call.Caller, call.AssumedBy, call.Operation, call.Error));
        Assert.Equal((Request, "xx-west-1", "111", "ops/bob", true), (call.Request, call.Region, call.Account, call.User, call.IsSession));
        Assert.Equal([Key, "alias/named", "alias/a", "t", "s", "d"], call.Keys.Append(call.NamedKey).Concat(call.OtherNames));
        Assert.Equal("alias/named", call.NamedAlias);
        Assert.Equal("alias/b", (call with { NamedKey = "arn:aws:kms:r:1:alias/b" }).NamedAlias);
        Assert.Null((call with { NamedKey = Key }).NamedAlias);
    }

    [Theory]
    [InlineData("""{"invokedBy":"a/service","accessKeyId":"key"}""", "a/service")]
    [InlineData("""{"accessKeyId":"key"}""", "key")]
    [InlineData("null", "")]
    public void Caller_without_an_ARN_is_the_service_or_the_access_key(string identity, string caller)
    {
        var call = LoggedCall.Parse($$"""{"userIdentity":{{identity}},"eventTime":"2030-01-01T00:00:00Z","eventID":"event"}""");

        Assert.Equal((caller, caller, "event", false), (call.Caller, call.User, call.Request, call.IsSession));
    }

    [Theory]
    [InlineData(Key, Id)]
    [InlineData("arn:aws:kms:r:1:alias/team/a", "team/a")]
    [InlineData("arn:aws:kmip:r:1:object/scope/7", "7")]
    public void Id_is_the_end_of_an_ARN(string arn, string id) => Assert.Equal(id, LoggedCall.IdIn(arn));

    [Fact]
    public void True_caller_has_the_account_only_where_it_is_another()
    {
        var caller = TrueCaller.Of(JsonNode.Parse(Line)!);

        Assert.Equal($"{Alice} as {Session}", caller.FullName);
        Assert.Equal("team/alice of 333 as ops/bob", caller.NameFor("111"));
        Assert.All(["OPS/bob", "ops/bob of 111", "team/alice of 333", "team/alice of 333 as ops/bob"], name => Assert.True(caller.IsNamed(name, "111")));
        Assert.False(caller.IsNamed("team/alice", "111"));
        Assert.Equal("service", TrueCaller.Of(JsonNode.Parse("""{"userIdentity":{"invokedBy":"service"}}""")!).FullName);
    }

    [Fact]
    public void Filter_takes_a_call_only_when_each_part_matches()
    {
        var filter = new CallFilter
        {
            User = "team/alice",
            Key = new(Id),
            Operation = "reencrypt",
            Result = "denied",
            Request = Request,
            OnlyFailures = true,
        };
        CallFilter[] others =
        [
            filter with
            {
                User = "team",
            },
            filter with
            {
                Key = new("alias/other"),
            },
            filter with
            {
                Operation = "Encrypt",
            },
            filter with
            {
                Result = "ok",
            },
            filter with
            {
                Request = "event",
            },
        ];

        Assert.True(filter.Matches(Line));
        Assert.All(others, other => Assert.False(other.Matches(Line)));
        Assert.False((filter with { Result = null }).Matches(Call with { Error = "" }));
        Assert.True(new CallFilter().Matches("damaged"));
        Assert.All([Session, "alice", "arn:aws:iam::111:role/path/ops"], user => Assert.True((filter with { User = user }).Matches(Line)));
        Assert.All(["arn:aws:iam::111:role/op", "arn:aws:iam::111:user/ops"], user => Assert.False((filter with { User = user }).Matches(Line)));
        Assert.True((filter with { User = "alice" }).Matches(Call with { Caller = Alice, AssumedBy = "" }));
    }

    [Fact]
    public void Filter_gives_the_index_its_terms_and_its_period()
    {
        var filter = new CallFilter
        {
            User = "alice",
            Operation = "Sign",
            Request = Request,
            Since = Time,
            Until = Time.AddDays(1),
        };

        var search = filter.ToSearch();

        Assert.Equal([TrailTerms.Of("alice"), TrailTerms.Of("Sign"), TrailTerms.Of(Request)], search.Terms.Select(group => group.Single()));
        Assert.Equal((filter.Since, filter.Until), (search.Since, search.Until));
        Assert.Empty(
            new CallFilter { Result = "OK" }
                .ToSearch()
                .Terms
        );
        Assert.Equal(
            TrailTerms.Failure,
            new CallFilter { Result = "Denied" }
                .ToSearch()
                .Terms[0][0]
        );
        Assert.Equal(
            TrailTerms.Failure,
            new CallFilter { OnlyFailures = true }
                .ToSearch()
                .Terms[0][0]
        );
    }

    [Fact]
    public void Search_takes_a_call_only_when_each_part_matches()
    {
        ActivitySearch[] matching =
        [
            new("111", "0") { Since = Time, Until = Time.AddTicks(1) },
            new("222", "0"),
            new("111", "0")
            {
                User = "ALICE",
                Operation = "encr",
                Request = "99999999",
            },
            new("111", "0") { User = $"{Alice} as {Session}" },
            new("111", "0") { User = "arn:aws-cn:iam::333:user/team/alice" },
            new("111", "0") { Target = "1234ABCD" },
            new("111", "0") { Target = Id },
            new("111", "0") { Target = Key },
            new("111", "0") { Target = "alias/named" },
        ];

        // Each of these texts is somewhere else in the line.
        ActivitySearch[] others =
        [
            new("111", "0") { Since = Time.AddTicks(1) },
            new("111", "0") { Until = Time },
            new("333", "333"),
            new("111", "0") { User = "service" },
            new("111", "0") { User = Alice[..^1] },
            new("111", "0") { Operation = "Denied" },
            new("111", "0") { Request = "1234abcd" },
            new("111", "0") { Target = "alice" },
            new("111", "0") { Target = Request },
            new("111", "0") { Target = $"arn:aws:kms:xx-east-1:222:key/{Id}" },
            new("222", "0") { Target = "alias/named" },
        ];

        Assert.All(matching, search => Assert.True(search.Matches(Line)));
        Assert.All(others, search => Assert.False(search.Matches(Line)));
    }

    [Theory]
    [InlineData("111", "arn:aws:iam::111:user/team/bob", true)]
    [InlineData("111", "arn:aws:iam::222:user/bob", false)]
    [InlineData("111", "arn:aws:iam::111:role/bob", false)]
    [InlineData("111", "arn:aws:iam::111:policy/p", true)]
    [InlineData("111", "arn:aws-cn:iam::111:policy/p", true)]
    [InlineData("222", "", false)]
    public void Call_without_a_recipient_belongs_to_the_first_account(string account, string target, bool isTaken)
    {
        const string Change = """
            {"eventTime":"2030-01-01T00:00:00Z","requestParameters":{"userName":"bob"},"resources":[{"ARN":"arn:aws:iam::111:policy/p"}]}
            """;

        Assert.Equal(isTaken, new ActivitySearch(account, "111") { Target = target }.Matches(Change));
    }

    [Fact]
    public void Search_gives_the_index_only_whole_names()
    {
        (ActivitySearch Search, ulong? Term)[] cases =
        [
            (
                new("1", "1")
                {
                    User = "ali",
                    Request = "9999",
                    Target = "1234",
                },
                null
            ),
            (new("1", "1") { User = "alice", IsKnownUser = true }, TrailTerms.Of("alice")),
            (new("1", "1") { User = Alice }, TrailTerms.Of("alice")),
            (new("1", "1") { Request = Request }, TrailTerms.Of(Request)),
            (new("1", "1") { Target = Id }, TrailTerms.Of(Id)),
            (new("1", "1") { Target = "mrk-" + new string('a', 32) }, TrailTerms.Of("mrk-aaaaaaaa")),
            (new("1", "1") { Target = "mrk-aaaa" }, null),
            (new("1", "1") { Target = "arn:aws:kmip:r:1:object/scope/7" }, TrailTerms.Of("7")),
            (new("1", "1") { Target = "arn:aws:kmip:r:1:object/scope/" }, null),
            (new("1", "1") { Show = "changes" }, TrailTerms.Change),
            (new("1", "1") { Show = "refused" }, TrailTerms.Failure),
        ];
        var period = new ActivitySearch("1", "1") { Since = Time, Until = Time.AddDays(1) }.ToSearch();

        Assert.All(cases, one => Assert.Equal(one.Term, one.Search.ToSearch().Terms.SingleOrDefault()?[0]));
        Assert.Equal((Time, Time.AddDays(1)), (period.Since, period.Until));
    }

    [Fact]
    public void Alias_gets_a_key_only_from_its_own_successful_changes_and_uses()
    {
        var use = Call with { Error = "" };
        var change = use with { Operation = "DeleteAlias" };

        Assert.Equal(Key, Assert.Single(new KeySelection("alias/named").WithKeysOf(use).WithKeysOf(use).KeysOfAlias));
        Assert.Equal(
            ["earlier", Key],
            new KeySelection("alias/a") { KeysOfAlias = ["earlier"] }
                .WithKeysOf(change)
                .KeysOfAlias
        );
        Assert.Empty(new KeySelection("alias/named").WithKeysOf(Call).KeysOfAlias);
        Assert.Empty(new KeySelection("alias/named").WithKeysOf(use with { Keys = [Key, "second"] }).KeysOfAlias);
        Assert.Empty(
            new KeySelection("alias/named") { Account = "222" }
                .WithKeysOf(use)
                .KeysOfAlias
        );
        Assert.Empty(new KeySelection("alias/a").WithKeysOf(use).KeysOfAlias);
        Assert.Empty(new KeySelection("alias/other").WithKeysOf(change).KeysOfAlias);
        Assert.Empty(new KeySelection("t").WithKeysOf(change).KeysOfAlias);
    }

    [Theory]
    [InlineData("1234abcd-12a", "1234abcd-12a")]
    [InlineData("1234abcd-12", "alias/1234abcd-12")]
    [InlineData("payroll-of-the-year", "alias/payroll-of-the-year")]
    [InlineData("key/a", "key/a")]
    [InlineData("", "")]
    public void Typed_key_is_an_id_from_twelve_digits(string typed, string name) => Assert.Equal(name, KeySelection.Parse(typed).Name);

    [Theory]
    [InlineData("GetKeyPolicy", false)]
    [InlineData("ListKeys", false)]
    [InlineData("KmipDiscoverVersions", false)]
    [InlineData("KmipGetAttributes", false)]
    [InlineData("KmipLocate", false)]
    [InlineData("KmipQuery", false)]
    [InlineData("KmipGet", true)]
    [InlineData("GenerateDataKey", true)]
    public void Uses_leave_out_the_calls_that_only_read_facts(string operation, bool isUse)
    {
        var search = new ActivitySearch("111", "0") { Show = "uses" };

        Assert.Equal(isUse, search.Matches(Line.Replace("ReEncrypt", operation, StringComparison.Ordinal)));
    }

    [Fact]
    public void Search_finds_a_name_that_JSON_escapes()
    {
        var line = Line.Replace("team/alice", "team/a\\u002Bb", StringComparison.Ordinal);
        var search = new ActivitySearch("111", "0") { User = "a+b" };

        Assert.True(search.Matches(line));
    }

    [Theory]
    [InlineData("""{"eventTime":"soon"}""")]
    [InlineData("""{"eventTime":"2030-01-01T00:00:00Z","eventName":"a","eventName":"b"}""")]
    public void Line_with_a_bad_time_or_a_repeated_member_is_not_an_event(string line) => Assert.Null(LoggedCall.TryParse(line));

    [Theory]
    [InlineData("OK", true)]
    [InlineData("Denied", false)]
    public void Successful_call_has_only_the_result_ok(string result, bool isTaken) =>
        Assert.Equal(isTaken, new CallFilter { Result = result }.Matches(Call with { Error = "" }));

    [Theory]
    [InlineData($"key/{Id}", Id, true)]
    [InlineData("1234ABCD-12AB", Key, true)]
    [InlineData(Key, Key, true)]
    [InlineData(Id, $"arn:aws:kms:xx-west-1:111:alias/{Id}", false)]
    [InlineData("alias/a", "arn:aws:kms:xx-east-1:111:alias/a", true)]
    [InlineData("alias/a", "arn:aws:kms:xx-west-1:222:alias/a", false)]
    [InlineData("arn:aws:kms:xx-west-1:111:alias/a", "alias/a", true)]
    [InlineData("arn:aws:kms:xx-east-1:111:alias/a", "alias/a", false)]
    [InlineData("", "", false)]
    public void Account_limits_only_aliases_and_an_id_never_matches_an_alias(string wanted, string named, bool isTaken)
    {
        var selection = new KeySelection(wanted) { Account = "111" };

        Assert.Equal(isTaken, selection.Matches(Call with { Keys = [], OtherNames = [], NamedKey = named }));
    }

    [Fact]
    public void Prefix_without_a_name_is_not_an_alias() => Assert.False(KeySelection.IsAlias("alias/"));

    [Fact]
    public void Alias_gives_the_index_its_keys_and_its_changes()
    {
        string[] changes = ["CreateAlias", "UpdateAlias", "DeleteAlias"];
        string[] names = [Key, "alias/a", .. changes];
        var selection = new KeySelection("alias/a") { KeysOfAlias = [Key] };
        List<TrailSearch> searches = [];

        var search = new CallFilter { Key = selection }.ToSearch();
        var withHistory = selection.WithHistory(ReadDamaged);

        Assert.Equal(names.Select(name => TrailTerms.Of(name)), Assert.Single(search.Terms));
        Assert.Equal(changes.Select(name => TrailTerms.Of(name)), Assert.Single(searches[0].Terms));
        Assert.True(searches[0].NeedsOnlyChanges);
        Assert.Equal(Key, Assert.Single(withHistory.KeysOfAlias));

        IEnumerable<string> ReadDamaged(TrailSearch asked)
        {
            searches.Add(asked);
            return ["damaged"];
        }
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"eventTime":"soon"}""")]
    [InlineData("""{"eventTime":"2030-01-01T00:00:00Z","a":1,"a":2}""")]
    [InlineData("""{"eventTime":"2030-01-01T00:00:00Z","a":"\uD800"}""")]
    public void Search_skips_a_damaged_line(string line) => Assert.False(new ActivitySearch("111", "111").Matches(line));
}
