using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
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
        var trail = Directory.CreateDirectory(new TrailFolders(folder.Layout).Own).FullName;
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

    private static string Event(string request, string operation, string parameters, string key) =>
        $$"""{"eventTime":"2026-11-24T12:00:00.000Z","eventName":"{{operation}}","requestParameters":{{parameters}},"resources":[{"ARN":"arn:aws:kms:xx-central-1:111111111111:key/{{key}}"}],"requestID":"{{request}}"}"""
        + "\n";
}
