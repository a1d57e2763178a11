using System.Globalization;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Trail;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Trail;

/// <summary>Which calls <c>trail list</c> selects, and how its table names them.</summary>
public sealed class CallFilterTests
{
    private const string Id = "1234abcd-12ab-34cd-56ef-1234567890ab",
        Key = $"arn:aws:kms:xx-central-1:111122223333:key/{Id}";
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private static readonly LoggedCall Refused = LoggedCall.Parse(
        $$$"""
        {"userIdentity":{"arn":"arn:aws:sts::111122223333:assumed-role/backup/bob","sessionContext":{"sourceIdentity":"arn:aws:iam::111122223333:user/alice"}},
         "eventTime":"2026-11-24T12:00:00.000Z","eventName":"Decrypt","errorCode":"AccessDeniedException","requestParameters":{},
         "resources":[{"ARN":"{{{Key}}}"}],"requestID":"0a0a0a0a-0a0a-0a0a-0a0a-0a0a0a0a0a0a"}
        """
    );

    [Theory]
    [InlineData(null, $"2026-11-24T12:00:00.000Z|ann|Decrypt|{Key}|AccessDeniedException|request|alias/orders|")]
    [InlineData(200, "2026-11-24 12:00:00|ann|Decrypt|alias/orders|AccessDeniedException|request")]
    [InlineData(40, "11-24 12:00:00|ann|Decrypt|alias/orders|AccessDenied")]
    public void Table_names_a_key_by_its_present_alias(int? width, string row)
    {
        KeyAliases.KeyAlias[] aliases = [new("alias/other", "", "other"), new("alias/orders", "", Id)];

        var (headings, rows) = CallTable.Build([Refused with { Caller = "ann", AssumedBy = "", Request = "request" }], aliases, width);

        Assert.Equal(row, string.Join('|', rows[0].Select(cell => cell.Text)));
        Assert.Equal(headings.Length, rows[0].Length);
    }

    [Fact]
    public void Table_in_a_pipe_has_no_empty_cell_before_the_last_one() => Assert.Equal("-", CallTable.Build([Refused], [], null).Rows[0][6].Text);

    [Theory]
    [InlineData("backup", true)]
    [InlineData("backup/bob", true)]
    [InlineData("Alice", true)]
    [InlineData("arn:aws:iam::111122223333:user/alice", true)]
    [InlineData("arn:aws:iam::111122223333:role/backup", true)]
    [InlineData("arn:aws:iam::444455556666:role/backup", false)]
    [InlineData("bob", false)]
    [InlineData("", false)]
    public void User_filter_matches_the_role_and_its_assumer_but_not_the_session_name(string user, bool isTaken) =>
        Assert.Equal(isTaken, new CallFilter { User = user }.Matches(Refused));

    [Theory]
    [InlineData(Id, null, true)]
    [InlineData(Key, null, true)]
    [InlineData("1234abcd-12a", null, true)]
    [InlineData("1", null, false)]
    [InlineData("alias/orders", Id, true)]
    [InlineData("alias/orders", null, false)]
    public void Key_matches_by_id_ARN_and_alias(string key, string? keyOfAlias, bool isTaken) =>
        Assert.Equal(isTaken, new CallFilter { Key = new(key) { KeysOfAlias = keyOfAlias is null ? [] : [keyOfAlias] } }.Matches(Refused));

    [Theory]
    [InlineData("AccessDenied", true)]
    [InlineData("accessdeniedexception", true)]
    [InlineData("NotFound", false)]
    [InlineData("ok", false)]
    public void Result_matches_with_or_without_its_suffix(string result, bool isTaken) =>
        Assert.Equal(isTaken, new CallFilter { Result = result }.Matches(Refused));

    [Fact]
    public void Since_includes_its_time_and_until_does_not()
    {
        Assert.True(new CallFilter { Since = Noon }.Matches(Refused));
        Assert.False(new CallFilter { Since = Noon.AddMilliseconds(1) }.Matches(Refused));
        Assert.False(new CallFilter { Until = Noon }.Matches(Refused));
    }

    [Theory]
    [InlineData("90m", "2026-11-24T10:30:00Z")]
    [InlineData("2026-11-01", "2026-11-01T00:00:00Z")]
    [InlineData("2026-11-24T14:00:00+02:00", "2026-11-24T12:00:00Z")]
    [InlineData("2000000000d", "1970-01-01T00:00:00Z")]
    [InlineData("yesterday", null)]
    public void Times_are_dates_or_durations(string typed, string? time) =>
        Assert.Equal(time is null ? null : DateTimeOffset.Parse(time, CultureInfo.InvariantCulture), TypedTime.Parse(typed, Noon));

    [Theory]
    [InlineData(200, 6, Id)]
    [InlineData(120, 5, Id)]
    [InlineData(80, 5, "1234abcd-12a")]
    public void Table_fits_the_terminal(int width, int columns, string key)
    {
        var (headings, rows) = CallTable.Build([Refused], [], width);
        Assert.InRange(Screen.WidthOf(headings, rows), 0, width);
        Assert.Equal((columns, key), (rows[0].Length, rows[0][3].Text));
    }

    [Theory]
    [InlineData(200, 1, "alice as backup/bob")]
    [InlineData(null, 1, "arn:aws:sts::111122223333:assumed-role/backup/bob")]
    [InlineData(null, 7, "arn:aws:iam::111122223333:user/alice")]
    public void Table_names_the_user_who_assumed_the_role(int? width, int column, string shown) =>
        Assert.Equal(shown, CallTable.Build([Refused], [], width).Rows[0][column].Text);

    [Fact]
    public void Table_names_the_account_of_a_caller_only_when_the_key_has_another()
    {
        var foreign = Refused with { Caller = "arn:aws:iam::444455556666:user/ann", AssumedBy = "" };

        var (_, rows) = CallTable.Build([foreign, foreign with { Keys = [], Error = "" }], [], 200);

        Assert.Equal("ann of 444455556666|ann", string.Join('|', rows.Select(row => row[1].Text)));
        Assert.Equal((Tone.Bad, Tone.Good, "ok"), (rows[0][4].Tone, rows[1][4].Tone, rows[1][4].Text));
    }

    [Fact]
    public void Table_prefers_the_alias_that_the_caller_has_used() =>
        Assert.Equal("alias/used", CallTable.Build([Refused with { NamedKey = "alias/used" }], [new("alias/orders", "", Id)], null).Rows[0][6].Text);

    [Theory]
    [InlineData(null, 1, "ann")]
    [InlineData(null, 3, "key")]
    [InlineData(null, 7, "bob")]
    [InlineData(200, 1, "bob as ann")]
    public void Table_shows_the_names_that_a_caller_sent(int? width, int column, string shown)
    {
        var call = Refused with { Caller = "ann", AssumedBy = "bob", Keys = [], NamedKey = "key" };

        Assert.Equal(shown, CallTable.Build([call], [], width).Rows[0][column].Text);
    }

    [Theory]
    [InlineData("{\"eventTime\":")]
    [InlineData("null")]
    [InlineData("[1]")]
    public void Damaged_line_is_refused(string line) => Assert.Throws<RefusalException>(() => LoggedCall.Parse(line));
}
