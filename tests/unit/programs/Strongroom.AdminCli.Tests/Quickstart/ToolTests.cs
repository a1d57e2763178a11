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

    [Fact]
    public async Task Missing_program_is_refused_with_the_way_to_install_it()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync("", "/no/such/tool", null));

        Assert.Equal("./strongroom quickstart installs it on systems with apt-get.", refusal.Remedy);
    }

    [Fact]
    public async Task Interruption_is_not_reported_as_a_timeout()
    {
        var interrupted = new CancellationToken(canceled: true);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Tool.RunAsync(_folder.Path, "/bin/sh -c :", _variables, interrupted));
    }

    private async Task<string> RunAsync(string script, string command, string? program)
    {
        await File.WriteAllTextAsync(_folder["script"], script, TestContext.Current.CancellationToken);
        return await Tool.RunAsync(_folder.Path, command, _variables, TestContext.Current.CancellationToken, program);
    }
}
