using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class UserCommandTests : EmptyDeployment
{
    [Fact]
    public async Task Command_gets_the_variables_and_its_words_and_returns_its_exit_code()
    {
        Put("env", "export FIRST=40\n");

        Assert.Equal(42, await UserCommand.RunAsync(Layout, ["/bin/sh", "-c", "exit $((FIRST + $1))", "one word", "2"], Cancel));
    }

    [Fact]
    public async Task Command_gets_SIGTERM_when_it_is_stopped()
    {
        Put("env");

        var running = UserCommand.RunAsync(Layout, ["sleep", "200"], new CancellationToken(canceled: true));

        Assert.Equal(128 + 15, await running.WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public async Task Command_does_not_run_when_its_variables_cannot_be_set()
    {
        Put("env", "false\n");

        Assert.Equal(1, await UserCommand.RunAsync(Layout, ["/bin/sh", "-c", "exit 42"], Cancel));
    }
}
