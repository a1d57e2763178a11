using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Logging;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Logging;

/// <summary>The settings that configure-cli writes under "logging".</summary>
public sealed class CommandLogTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-log-").FullName;

    private string Log => Path.Combine(_folder, "run", "cli.log");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("error", "error use: failed: no such key")]
    [InlineData("warn", "warn use: incomplete", "error use: failed: no such key")]
    [InlineData("info", "info use: done", "warn use: incomplete", "error use: failed: no such key")]
    [InlineData("debug", "info use --password: done", "warn use --password: incomplete", "error use --password: failed: no such key")]
    [InlineData("trace", "info use --password: done (", "warn use --password: incomplete (", "error use --password: failed: no such key (")]
    public async Task Each_level_logs_more_but_never_the_typed_input(string level, params string[] lines)
    {
        await RunAsync(level, "file");
        var logged = File.ReadAllLines(Log);
        Assert.Equal(lines.Length, logged.Length);
        Assert.All(lines.Zip(logged), pair => Assert.Contains(pair.First, pair.Second, StringComparison.Ordinal));
        Assert.DoesNotContain("secret", File.ReadAllText(Log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Log_type_term_writes_no_file()
    {
        await RunAsync("error", "term");
        Assert.False(File.Exists(Log));
    }

    [Theory]
    [InlineData("Never", null)]
    [InlineData("Hourly", ".2026-01-07-10")]
    [InlineData("Daily", ".2026-01-07")]
    [InlineData("Weekly", ".2026-01-05")]
    public void New_file_begins_after_an_hour_a_day_or_a_week(string interval, string? old)
    {
        var wednesday = new DateTime(2026, 1, 7, 10, 30, 0, DateTimeKind.Utc);
        LogFile.Append(Log, Enum.Parse<LogInterval>(interval), "old", wednesday);
        File.SetLastWriteTimeUtc(Log, wednesday);
        LogFile.Append(Log, Enum.Parse<LogInterval>(interval), "new", wednesday.AddDays(7));
        Assert.Equal(old is null ? "old\nnew\n" : "new\n", File.ReadAllText(Log));
        Assert.True(old is null || File.ReadAllText(Log + old) == "old\n");
    }

    // A command that succeeds, one whose answer is incomplete, and one that fails.
    private async Task RunAsync(string level, string type)
    {
        var configuration = Path.Combine(_folder, "cli.cfg");
        await File.WriteAllTextAsync(
            configuration,
            $$"""
            {"clusters":[{"cluster":{"hsm_ca_file":"ca.crt","servers":[{"hostname":"127.0.0.1"}]} }],"logging":{"log_type":"{{type}}","log_file":"{{Log}}","log_level":"{{level}}","log_interval":"daily"} }
            """,
            TestContext.Current.CancellationToken
        );
        for (var status = 0; status < 3; status++)
        {
            var outcome = status;
            await using var shell = new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), TextWriter.Null, _ => configuration);
            var root = CommandTree.Create(shell);
            root.Add(
                shell.Define(
                    "use",
                    "",
                    call =>
                    {
                        if (outcome == 1)
                        {
                            call.Answer.Lacks("the rest");
                        }

                        Assert.Single(shell.Configuration.Clusters);
                        return outcome == 2 ? throw new CommandRefusedException("no such key") : Task.FromResult<JsonNode>("");
                    },
                    new Option<string>("--password")
                )
            );
            await CommandLineRun.RunAsync(root, shell, ["use", "--password", "secret"]);
        }
    }
}
