using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class HelpCommandsTests
{
    [Fact]
    public async Task Version_is_the_same_as_that_of_the_option()
    {
        var version = (await Printed.RunAsync(Path.GetTempPath(), "--version")).Text;

        Assert.Matches(@"\A\d+\.\d+", version);
        Assert.Equal(new Printed(0, $"{version}\n", ""), await Printed.RunAsync(Path.GetTempPath(), "version"));
        (await Printed.RunAsync(Path.GetTempPath(), "version --json")).AssertJson($$"""{"version": "{{version}}"}""");
    }

    [Fact]
    public async Task Hidden_group_has_a_help_with_the_example_of_its_first_command()
    {
        var first = ExampleHelp.Add(new Command("first"), "first example");
        var second = ExampleHelp.Add(new Command("second"), "second example");
        var group = ExampleHelp.Group("group", "The purpose.", first, second);
        group.Hidden = true;
        var root = new RootCommand { group };
        ExampleHelp.Install(root);

        var printed = await Printed.RunAsync(root, Path.GetTempPath(), "group --help");

        Assert.Matches(@"(?s)The purpose\..*Example:\n  first example\n", printed.Results);
    }
}
