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
}
