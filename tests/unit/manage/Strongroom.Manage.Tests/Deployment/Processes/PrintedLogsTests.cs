using System.Text;
using Strongroom.Deployment.Processes.Logs;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class PrintedLogsTests
{
    [Theory]
    [InlineData("2027-01-02T03:04:05.678Z crit: hsm[1] stopped", "<2>")]
    [InlineData("2027-01-02T03:04:05.678Z fail: health[1091] new finding hsm-sealed: …", "<3>")]
    [InlineData("2027-01-02T03:04:05.678Z warn: health[1091] new finding older-program: …", "<4>")]
    [InlineData("2027-01-02T03:04:05.678Z info: hsm[1] the label is fail: x", "<6>")]
    [InlineData("""{"level":"warn","msg":"rejected connection"}""", null)]
    [InlineData("<0>another program's line", "<6>")]
    [InlineData("", "<6>")]
    public void Only_the_journal_gets_a_priority_before_each_line(string line, string? priority)
    {
        Assert.Equal(priority is null ? "" : $"{priority}servers  {line}\n", Print(isJournal: true));
        Assert.Equal($"servers  {line}\n", Print(isJournal: false));

        string Print(bool isJournal)
        {
            using var output = new MemoryStream();
            new PrintedLogs(output, isJournal).Print("servers", line);
            return Encoding.UTF8.GetString(output.ToArray());
        }
    }
}
