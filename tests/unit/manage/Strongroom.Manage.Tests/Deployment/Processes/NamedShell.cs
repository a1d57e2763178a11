using System.Diagnostics;

namespace Strongroom.Manage.Tests.Deployment.Processes;

/// <summary>A shell that has the command line of one of the deployment's programs. It ends with the test.</summary>
internal sealed class NamedShell : IDisposable
{
    public const int Killed = 128 + 9;

    // It exits when its input is closed. A timeout of `read` has a status above 128.
    private const string Idle = "echo ready; while read -r -t 0.1; [ $? -gt 128 ]; do :; done";

    private readonly Process _process;

    /// <param name="onTerm">The commands that run on SIGTERM. Empty to ignore that signal.</param>
    public NamedShell(string program, IEnumerable<string> arguments, string onTerm = "exit 0")
    {
        string[] line = ["-c", "exec -a \"$0\" /bin/bash \"$@\"", program, "-c", $"trap '{onTerm}' TERM; {Idle}", .. arguments];
        _process = Process.Start(new ProcessStartInfo("/bin/bash", line) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        Assert.Equal("ready", _process.StandardOutput.ReadLine());
        Id = _process.Id;
    }

    public int Id { get; }

    public bool IsRunning => Directory.Exists($"/proc/{Id}");

    public async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
