using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>Runs the commands that a new user types: those of the README, and then those of docs/start/tutorial.md.</summary>
public sealed class TutorialTests(TestDeployment deployment) : IClassFixture<TestDeployment>, IDisposable
{
    // Requests for any other host go to a closed port of this machine.
    private const string SourceEnvironment = """
        . "$DIR/env"
        no_proxy=${AWS_ENDPOINT_URL#https://}
        export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true
        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void Commands_of_the_readme_and_the_tutorial_give_the_described_results()
    {
        var tutorial = ManualPage.Examples("start/tutorial.md");
        Assert.Equal("./strongroom quickstart\n", tutorial[0].Text);
        var quickstart = deployment.Strongroom("quickstart").MustSucceed().Output;
        deployment.WaitUntilServing();

        ManualPage.AssertOutputIsAsShown("../README.md", Run(ManualPage.Examples("../README.md", "Use it")));
        Assert.Equal(64, new FileInfo(_scratch["signature"]).Length);

        var output = Run(tutorial.Skip(1));
        ManualPage.AssertOutputIsAsShown("start/tutorial.md", quickstart + output);
        foreach (var result in (string[])["Verified OK\nhello\n", "Decrypt", "Sign .*demo", "/login/once"])
        {
            Assert.Matches(result, output);
        }

        Assert.Equal(2, Directory.GetDirectories(Path.Combine(deployment.Dir, "hsms")).Length);
        Assert.Single(Directory.GetFiles(_scratch.Folder, "cluster.backup", SearchOption.AllDirectories));
    }

    public void Dispose() => _scratch.Dispose();

    private string Run(IEnumerable<(string Language, string Text)> blocks)
    {
        var script = string.Concat(blocks.Select(block => block.Text)).Replace(". .strongroom/env", SourceEnvironment, StringComparison.Ordinal);
        var environment = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["PATH"] = "/usr/bin:/bin",
            ["TMPDIR"] = _scratch.Folder,
        };
        return Programs.Run("bash", ["-e", "-o", "pipefail", "-c", script], environment, folder: _scratch.Folder).MustSucceed().Output;
    }
}
