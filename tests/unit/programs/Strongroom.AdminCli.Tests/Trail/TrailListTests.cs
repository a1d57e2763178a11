using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.AdminCli.Tests.Trail;

/// <summary><c>trail list</c> on a log with 51 calls, one in each minute from noon on. The log lacks its start.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class TrailListTests : IDisposable
{
    private const string Gap = """\{"gap":.+ are missing: .+\n""";
    private const string Cut = @"Only the newest 50 matching calls are shown\. .+\n";

    private readonly TemporaryDirectory _folder = new();

    public TrailListTests()
    {
        var layout = new Layout(_folder.Path);
        layout.Create();
        File.WriteAllText(layout.DeploymentFile, """{"format": 1, "clusters": [], "hsms": []}""");
        var trail = Directory.CreateDirectory(new TrailFolders(layout).LocalLog).FullName;
        var calls = Enumerable
            .Range(0, 51)
            .Select(minute => $$"""{"eventTime":"2026-11-24T12:{{minute:00}}:00.000Z","eventName":"Sign","requestID":"{{minute}}"}""");
        File.WriteAllLines(Path.Combine(trail, "2026-11-24.0001.jsonl"), calls.Prepend($$"""{"continues":"{{new string('1', 64)}}"}"""));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", 0, 51, Gap)]
    [InlineData("--since 2026-11-24", 0, 51, Gap)]
    [InlineData("--lines 50", 1, 50, Cut)]
    [InlineData("--lines 50 --since 2026-11-24", 1, 50, Cut)]
    [InlineData("--lines 49 --since 2026-11-24T12:02:00Z", 2, 49, "")]
    [InlineData("--since 2026-11-24T12:02:00Z", 2, 49, "")]
    [InlineData("--since 2026-11-24T12:02:00Z --until 2026-11-24", 2, 49, "")]
    [InlineData("--since 2026-11-24T12:02:00Z --until 2026-11-24T12:05:00Z", 2, 3, "")]
    [InlineData("--lines 52", 0, 51, Gap)]
    public async Task List_fails_only_for_calls_that_are_missing_from_the_shown_period(string options, int first, int count, string warnings)
    {
        var printed = await Printed.RunAsync(_folder.Path, $"trail list --json {options}");

        var shown = printed.Results.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => LoggedCall.Parse(line).Request);
        Assert.Equal(string.Join(' ', Enumerable.Range(first, count)), string.Join(' ', shown));
        Assert.Matches($@"\A{warnings}\z", printed.Errors);
        Assert.Equal(warnings is "" ? 0 : 2, printed.Code);
    }

    [Theory]
    [InlineData("", 50, true)]
    [InlineData("--until 2026-11-24", 50, true)]
    [InlineData("--since 2026-11-24", 51, false)]
    public async Task Table_has_a_limit_only_without_since(string options, int count, bool isCut)
    {
        var printed = await Printed.RunAsync(_folder.Path, $"trail list {options}");

        Assert.Equal((count, 2), (printed.Results.Split('\n').Count(line => line.Contains("Sign", StringComparison.Ordinal)), printed.Code));
        Assert.Equal(isCut, printed.Errors.Contains("Only the newest 50", StringComparison.Ordinal));
    }

    // A damaged part can hide a change of the alias, whichever period is shown.
    [Theory]
    [InlineData("--since 2026-11-24T12:02:00Z", 2, true)]
    [InlineData("--since 2026-12-01T00:00:00Z", 0, false)]
    [InlineData("--until 2026-11-23T00:00:00Z", 2, false)] // the log's missing start
    [InlineData("--since 2026-12-01T00:00:00Z --kms-key alias/orders", 2, true)]
    public async Task List_names_a_damaged_part_only_when_it_can_hide_matching_calls(string options, int code, bool isNamed)
    {
        var damaged = Path.Combine(new TrailFolders(new Layout(_folder.Path)).LocalLog, "2026-11-24.0002.jsonl.gz");
        await File.WriteAllTextAsync(damaged, "This text is not compressed.", TestContext.Current.CancellationToken);

        var table = await Printed.RunAsync(_folder.Path, $"trail list {options}");
        var json = await Printed.RunAsync(_folder.Path, $"trail list --json {options}");

        Assert.Equal((code, code), (table.Code, json.Code));
        Assert.Equal(isNamed, table.Errors.Contains("0002.jsonl.gz is damaged", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Gap_is_a_sentence_beside_a_table() =>
        Assert.Matches(@"\ACalls in .+ are missing: .+\n\z", (await Printed.RunAsync(_folder.Path, "trail list --lines 52")).Errors);

    [Theory]
    [InlineData("Decrypt", "")]
    [InlineData("describe-clusters", "")]
    [InlineData("DeleteKmipObject", "")]
    [InlineData("KmipLocate", "")]
    [InlineData("Qqqqqqqq", "No call has the operation Qqqqqqqq.\n")]
    public async Task Only_an_unknown_operation_gets_a_warning(string operation, string warning) =>
        Assert.Equal(warning, (await Printed.RunAsync(_folder.Path, $"trail list --since 2026-11-24T12:02:00Z --operation {operation}")).Errors);
}
