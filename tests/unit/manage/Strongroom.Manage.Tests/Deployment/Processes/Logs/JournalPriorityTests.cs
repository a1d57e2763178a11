using Strongroom.Deployment.Processes.Logs;

namespace Strongroom.Manage.Tests.Deployment.Processes.Logs;

public sealed class JournalPriorityTests
{
    [Theory]
    [InlineData("12:00:00 crit: text", "<2>")]
    [InlineData("12:00:00 fail: text", "<3>")]
    [InlineData("12:00:00 warn: text", "<4>")]
    [InlineData("12:00:00 info: fail: text", "<6>")]
    [InlineData("", "<6>")]
    public void Only_the_level_after_the_time_decides(string line, string prefix) => Assert.Equal(prefix, JournalPriority.PrefixOf(line));
}
