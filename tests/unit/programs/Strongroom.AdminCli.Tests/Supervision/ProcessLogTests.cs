using Microsoft.Extensions.Logging;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class ProcessLogTests
{
    [Theory]
    [InlineData("supervisor", LogLevel.Information)]
    [InlineData("Microsoft.AspNetCore.Server.Kestrel", LogLevel.Warning)]
    [InlineData("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None)]
    [InlineData("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None)]
    public void Web_server_logs_less_than_the_own_parts(string category, LogLevel lowest)
    {
        using var factory = ProcessLog.Create();

        Assert.Equal(lowest, Enum.GetValues<LogLevel>().FirstOrDefault(factory.CreateLogger(category).IsEnabled, LogLevel.None));
    }

    [Theory]
    [InlineData(false, @"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z warn: ")]
    [InlineData(true, "<4>")]
    public async Task Event_is_one_line_that_begins_with_its_time_or_its_priority(bool isJournal, string start)
    {
        using var folder = new TemporaryDirectory();
        await using var output = new StreamWriter(folder["log"]) { AutoFlush = true };
        var usual = Console.Out;
        Console.SetOut(output);
        try
        {
            using var factory = ProcessLog.Create(isJournal);
            factory.CreateLogger("part").Log(LogLevel.Warning, default, "two\nlines", null, (text, _) => text);
            await Waiting.UntilAsync(() => File.ReadAllText(folder["log"]).Contains("lines\n", StringComparison.Ordinal));
        }
        finally
        {
            Console.SetOut(usual);
        }

        Assert.Matches($@"\A{start}part\[0\] two lines\n\z", await File.ReadAllTextAsync(folder["log"], TestContext.Current.CancellationToken));
    }
}
