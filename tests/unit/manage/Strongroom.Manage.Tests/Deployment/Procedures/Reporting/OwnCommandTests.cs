using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Reporting;

public sealed class OwnCommandTests
{
    [Theory]
    [InlineData("/a b", "\"${STRONGROOM_DIR:-/a b}\"")]
    [InlineData("/a$b", "'/a$b'")]
    [InlineData("/a\"b", "'/a\"b'")]
    [InlineData("/a`b", "'/a`b'")]
    [InlineData("/a\\b", "'/a\\b'")]
    [InlineData("/a}b", "'/a}b'")]
    public void Command_for_another_machine_uses_its_folder_unless_a_shell_would_change_the_default(string here, string folder) =>
        Assert.Equal($"strongroom job resume --dir {folder} 'x y'", OwnCommand.Elsewhere(here, "job resume", "x y"));
}
