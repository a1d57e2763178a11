using Strongroom.AdminCli.Quickstart;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Quickstart;

public sealed class ToolTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Dictionary<string, string> _variables = new() { ["PIN"] = "two words", ["HOME"] = "" };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("/bin/sh script \"$PIN\"", null)]
    [InlineData("script \"$PIN\"", "/bin/sh")]
    public async Task Tool_runs_in_the_folder_with_the_given_variables(string command, string? program) =>
        Assert.Equal("two words|two words|unset\n", await RunAsync("""echo "$1|$PIN|${HOME-unset}"; echo note >&2""", command, program));

    [Theory]
    [InlineData("/bin/sh script", "'/bin/sh script' failed with exit code 3:\nout\nerror")]
    [InlineData("/no/such/tool script", "/no/such/tool can't be run")]
    public async Task Failure_is_refused_with_its_cause(string command, string message)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync("echo out; echo error >&2; exit 3", command, null));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(string script, string command, string? program)
    {
        await File.WriteAllTextAsync(_folder["script"], script, TestContext.Current.CancellationToken);
        return await Tool.RunAsync(_folder.Path, command, _variables, TestContext.Current.CancellationToken, program);
    }
}
