using Strongroom.AdminCli.Terminal;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class DirectoryOpeningTests
{
    [Theory]
    [InlineData("up", true)]
    [InlineData("supervise", true)]
    [InlineData("serve", true)]
    [InlineData("upgrade", true)]
    [InlineData("iam user list", true)]
    [InlineData("up --help", false)]
    [InlineData("serve --part servers", false)]
    [InlineData("upgrade --check", false)]
    [InlineData("stop", false)]
    [InlineData("status", false)]
    [InlineData("doctor", false)]
    [InlineData("ready", false)]
    [InlineData("logs", false)]
    [InlineData("unseal", false)]
    public void Command_migrates_unless_it_must_work_beside_an_old_version(string line, bool migrates)
    {
        var parsed = CommandTree.Create().Parse(line);

        Assert.Empty(parsed.Errors);
        Assert.Equal(migrates, DirectoryOpening.Migrates(parsed));
    }

    [Theory]
    [InlineData("hsm create", true)]
    [InlineData("hsm certificate renew", true)]
    [InlineData("machine restart", true)]
    [InlineData("quickstart", true)]
    [InlineData("up", true)]
    [InlineData("upgrade", true)]
    [InlineData("upgrade --check", false)]
    [InlineData("hsm create --help", false)]
    [InlineData("iam user list", false)]
    [InlineData("status", false)]
    [InlineData("stop", false)]
    [InlineData("unseal", false)]
    [InlineData("serve", false)]
    [InlineData("supervise", false)]
    public void Command_that_changes_the_deployment_asks_whether_a_too_old_version_runs(string line, bool asks)
    {
        var parsed = CommandTree.Create().Parse(line);

        Assert.Empty(parsed.Errors);
        Assert.Equal(asks, CommandRun.ChangesDeployment(parsed));
    }
}
