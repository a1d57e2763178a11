using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Kms;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.AdminCli.Tests.Trail;

[Collection(typeof(AloneInProcess))]
public sealed class TrailCommandTests
{
    private const string OfAlias = """{"aliasName":"alias/orders"}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "3 4 5 6 7")]
    [InlineData("--operation UpdateAlias", "5")]
    [InlineData("--kms-key alias/orders", "3 5 6")]
    public async Task Follow_prints_the_matching_new_events_of_the_newest_part(string options, string requests)
    {
        using var folder = new IdleFolder();
        var trail = Directory.CreateDirectory(new TrailFolders(folder.Layout).LocalLog).FullName;
        var newest = Path.Combine(trail, "2026-11-24.0002.jsonl");
        await File.WriteAllTextAsync(Path.Combine(trail, "2026-11-24.0001.jsonl"), Event("1", "Decrypt", "{}", "old"), Cancel);
        await File.WriteAllTextAsync(newest, Event("2", "UpdateAlias", OfAlias, "old"), Cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var output = new CommandOutput();
        var words = $"trail follow {options}".Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var running = output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, words, stop.Token));

        // Only a printed event shows that the command has found the end of the part.
        await Waiting.UntilAsync(async () =>
        {
            await File.AppendAllTextAsync(newest, Event("probe", "UpdateAlias", OfAlias, "probed"), Cancel);
            return running.IsCompleted || output.Results is not "";
        });
        string[] lines =
        [
            Event("3", "Decrypt", "{}", "old"),
            Event("4", "Decrypt", "{}", "next"),
            $$"""{"continues":"{{new string('0', 64)}}"}""" + "\n",
            Event("5", "UpdateAlias", OfAlias, "next"),
            Event("6", "Decrypt", "{}", "next"),
            Event("7", "Decrypt", "{}", "other"),
            Event("last", "UpdateAlias", OfAlias, "probed"),
        ];
        await File.AppendAllTextAsync(newest, string.Concat(lines), Cancel);
        await Waiting.UntilAsync(() => running.IsCompleted || output.Results.Contains("\"last\"", StringComparison.Ordinal));
        await stop.CancelAsync();
        await running;

        var shown = output.Results.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => LoggedCall.Parse(line).Request);
        Assert.Equal($"{requests} last", string.Join(' ', shown.Where(request => request != "probe")));
        Assert.Equal(0, output.ExitCode);
    }

    [Fact]
    public async Task Follow_warns_of_a_damaged_part_that_can_hide_a_change_of_the_alias()
    {
        using var folder = new IdleFolder();
        var trail = Directory.CreateDirectory(new TrailFolders(folder.Layout).LocalLog).FullName;
        await File.WriteAllTextAsync(Path.Combine(trail, "2026-11-24.0001.jsonl.gz"), "This is not gzip.", Cancel);
        var newest = Path.Combine(trail, "2026-11-24.0002.jsonl");
        await File.WriteAllTextAsync(newest, Event("1", "UpdateAlias", OfAlias, "old"), Cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var output = new CommandOutput();
        string[] words = ["trail", "follow", "--kms-key", "alias/orders"];

        var running = output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, words, stop.Token));
        await Waiting.UntilAsync(async () =>
        {
            await File.AppendAllTextAsync(newest, Event("probe", "Decrypt", "{}", "old"), Cancel);
            return running.IsCompleted || output.Results is not "";
        });
        await stop.CancelAsync();
        await running;

        Assert.Matches("""\{"gap":.+0001\.jsonl\.gz is damaged""", output.Errors);
    }

    [Theory]
    [InlineData("alias/orders")]
    [InlineData("arn:aws:kms:xx-central-1:111111111111:alias/orders")]
    public async Task List_asks_the_kms_for_an_alias_that_is_older_than_the_trail(string alias)
    {
        const string Aliases = """
            {"Aliases": [
              {"AliasName": "alias/other", "TargetKeyId": "other",
               "AliasArn": "arn:aws:kms:xx-central-1:111111111111:alias/other"},
              {"AliasName": "alias/orders", "TargetKeyId": "old",
               "AliasArn": "arn:aws:kms:xx-central-1:111111111111:alias/orders"}]}
            """;
        await using var kms = new ScriptedKms();
        await kms.RunAsync("version"); // sets up the endpoint
        var layout = new Layout(kms.Folder);
        layout.Create();
        await File.WriteAllTextAsync(layout.DeploymentFile, """{"format": 1, "clusters": [], "hsms": []}""", Cancel);
        var trail = Directory.CreateDirectory(new TrailFolders(layout).LocalLog).FullName;
        var calls = Event("1", "Decrypt", "{}", "old") + Event("2", "Decrypt", "{}", "other");
        await File.WriteAllTextAsync(Path.Combine(trail, "2026-11-24.0001.jsonl"), calls, Cancel);

        var printed = await kms.RunAsync($"trail list --json --kms-key {alias}", Aliases);

        var line = Assert.Single(printed.Results.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal("1", LoggedCall.Parse(line).Request);
    }

    private static string Event(string request, string operation, string parameters, string key) =>
        $$"""{"eventTime":"2026-11-24T12:00:00.000Z","eventName":"{{operation}}","requestParameters":{{parameters}},"resources":[{"ARN":"arn:aws:kms:xx-central-1:111111111111:key/{{key}}"}],"requestID":"{{request}}"}"""
        + "\n";
}
