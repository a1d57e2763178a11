using Strongroom.Audit;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Tests.Trail;

/// <summary>Which calls the console's search finds in a log.</summary>
public sealed class ActivitySearchTests : IDisposable
{
    private const string Own = "111111111111",
        Other = "222222222222",
        Role = $"arn:aws:iam::{Own}:role/admins",
        Otto = $"arn:aws:iam::{Own}:user/otto",
        Kms = $"arn:aws:kms:xx-central-1:{Own}",
        Id = "1234abcd-12ab-34cd-56ef-1234567890ab",
        AccessKey = "ASIA234567ABCDEFGHIJ";

    private const string Session = $$$"""
        {"arn":"arn:aws:sts::{{{Own}}}:assumed-role/admins/carol@example.com","accessKeyId":"{{{AccessKey}}}","sessionContext":{"sessionIssuer":{"arn":"{{{Role}}}"},"sourceIdentity":"{{{Otto}}}"}}
        """;

    private static readonly string[] Log =
    [
        Event("CreateRole", User(Own, "admin"), """{"roleName":"admins"}"""),
        Event("AssumeRole", User(Own, "otto"), $$"""{"roleArn":"{{Role}}"}""", response: $$$"""{"credentials":{"accessKeyId":"{{{AccessKey}}}"}}"""),
        Event("DisableKey", Session, $$"""{"keyId":"{{Id}}"}""", Id),
        Event("Decrypt", User(Other, "olga"), "{}", Id),
        Event("Sign", User(Own, "olga"), """{"keyId":"alias/test/q"}""", "earlier"),
        Event("Verify", User(Other, "holga"), """{"keyId":"alias/test/q2"}""", "second"),
        Event("Encrypt", User(Own, "app"), $$$"""{"encryptionContext":{"keyId":"alias/test/q","key":"{{{Id}}}"}}""", "third"),
        Event("Damaged", User(Own, "app"), """{"text":"\ud800"}"""),
        Event("Damaged", "[]", "{}"),
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("activity").FullName;

    [Theory]
    [InlineData(Role, "", "DisableKey")]
    [InlineData(Otto, "", "AssumeRole DisableKey")]
    [InlineData("otto as admins/carol@example.com", "", "DisableKey")]
    [InlineData("olga as admins/carol@example.com", "", "")]
    [InlineData($"olga of {Other}", "", "Decrypt")]
    [InlineData($"olga of {Own}", "", "Sign")]
    [InlineData(AccessKey, "", "AssumeRole DisableKey")]
    [InlineData("", AccessKey, "AssumeRole DisableKey")]
    [InlineData("", Role, "CreateRole AssumeRole")]
    [InlineData("", $"arn:aws:iam::{Own}:role/admin", "")]
    [InlineData("", "alias/test/q", "DisableKey Decrypt Sign")]
    [InlineData("", $"{Kms}:alias/test/q", "DisableKey Decrypt Sign")]
    [InlineData("", "alias/test/", "Sign Verify Encrypt")]
    [InlineData("", "", "CreateRole AssumeRole DisableKey Decrypt Sign Verify Encrypt")]
    public void Shown_names_find_exactly_their_calls(string user, string target, string operations)
    {
        File.WriteAllLines(Path.Combine(_folder, "2026-11-24.0001.jsonl"), Log);
        var search = new ActivitySearch(Own, Own)
        {
            User = user,
            Target = target,
            KeysOfAlias = KeySelection.IsAlias(target) ? [Id] : [],
        };
        var found = search.ToSearch().ReadNewest(new TrailSource(_folder), Log.Length, TestContext.Current.CancellationToken);
        Assert.Equal(operations, string.Join(' ', found.Select(line => LoggedCall.Parse(line).Operation)));
    }

    [Theory]
    [InlineData(1, 9, false)]
    [InlineData(1, 10, false)]
    [InlineData(1, 11, true)]
    [InlineData(12, 13, true)]
    [InlineData(20, 30, true)]
    [InlineData(21, 30, false)]
    public void Gap_concerns_only_periods_that_overlap_it(int since, int until, bool overlaps)
    {
        Assert.Equal(overlaps, LogGap.Of("", GapCause.Lost, "Calls", At(10), At(20), "").Overlaps(At(since), At(until)));

        static DateTimeOffset At(int hours) => DateTimeOffset.UnixEpoch.AddHours(hours);
    }

    [Theory]
    [InlineData("", "DescribeKey Encrypt DisableKey")]
    [InlineData("changes", "DisableKey")]
    [InlineData("refused", "Encrypt")]
    [InlineData("uses", "Encrypt DisableKey")]
    public void Show_selects_a_kind_of_calls(string show, string operations)
    {
        (string Name, string Members)[] calls =
        [
            ("DescribeKey", "\"readOnly\":true"),
            ("Encrypt", "\"readOnly\":true,\"errorCode\":\"AccessDenied\""),
            ("DisableKey", "\"readOnly\":false"),
        ];
        var search = new ActivitySearch(Own, Own) { Show = show };

        var found = calls.Where(call => search.Matches(Event(call.Name, User(Own, "app"), "{}").Insert(1, call.Members + ",")));

        Assert.Equal(operations, string.Join(' ', found.Select(call => call.Name)));
    }

    [Theory]
    [InlineData("""{"tags":["other",{"value":"orders"}]}""", true)]
    [InlineData("""{"tags":["other",{"orders":"value"}]}""", false)]
    public void Target_is_found_in_the_values_of_a_list(string parameters, bool isFound) =>
        Assert.Equal(isFound, new ActivitySearch(Own, Own) { Target = "orders" }.Matches(Event("TagResource", User(Own, "app"), parameters)));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string User(string account, string name) => $$"""{"arn":"arn:aws:iam::{{account}}:user/{{name}}"}""";

    private static string Event(string operation, string caller, string parameters, string? key = null, string response = "null") =>
        $$"""{"eventVersion":"1.08","userIdentity":{{caller}},"eventTime":"2026-11-24T12:00:00.000Z","eventName":"{{operation}}","awsRegion":"xx-central-1","requestParameters":{{parameters}},"responseElements":{{response}},"resources":[{{(key is null ? "" : $$"""{"ARN":"{{Kms}}:key/{{key}}"}""")}}]}""";
}
