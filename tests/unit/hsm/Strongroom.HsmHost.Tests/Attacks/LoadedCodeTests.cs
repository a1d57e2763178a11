using System.Diagnostics;

namespace Strongroom.HsmHost.Attacks;

/// <summary>
/// Environment variables that load foreign code into a program. Each must work on another program; otherwise its failure on the HSM would prove nothing.
/// </summary>
[SystemTest(Needs.Processes)]
public sealed class LoadedCodeTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Marker => _folder.File("marker");

    [Fact]
    public async Task HSM_refuses_to_run_with_a_preloaded_library_that_hides_itself()
    {
        var library = Library();
        await LoadsElsewhereAsync("/bin/true", [], ("LD_PRELOAD", library));
        var (code, error) = await StartAsync(("LD_PRELOAD", library));
        Assert.Equal(2, code);
        Assert.Contains("LD_PRELOAD", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_OpenSSL_configuration_that_loads_a_provider_is_never_read()
    {
        var library = Library();
        var configuration = _folder.File("openssl.cnf");
        await File.WriteAllTextAsync(
            configuration,
            $"openssl_conf = a\n[a]\nproviders = b\n[b]\nevil = c\ndefault = d\n[c]\nmodule = {library}\nactivate = 1\n[d]\nactivate = 1\n",
            TestContext.Current.CancellationToken
        );
        await LoadsElsewhereAsync("openssl", ["rand", "-hex", "4"], ("OPENSSL_CONF", configuration));
        var (code, error) = await StartAsync(("OPENSSL_CONF", configuration));
        Assert.Equal(2, code);
        Assert.Contains("OPENSSL_CONF", error, StringComparison.Ordinal);
        Assert.False(File.Exists(Marker));
    }

    [Fact]
    public async Task A_start_up_hook_is_not_run_at_all()
    {
        var hook = typeof(StartupHook).Assembly.Location;
        await LoadsElsewhereAsync(Path.ChangeExtension(hook, null), ["-help"], ("DOTNET_STARTUP_HOOKS", hook), (StartupHook.MarkerVariable, Marker));
        var (code, _) = await StartAsync(("DOTNET_STARTUP_HOOKS", hook), (StartupHook.MarkerVariable, Marker));
        Assert.Equal(2, code);
        Assert.False(File.Exists(Marker));
    }

    public void Dispose() => _folder.Dispose();

    private string Library() => AttackProgram.Compile(_folder.Path, "loaded.c", "-shared", "-fPIC", $"-DMARKER=\"{Marker}\"");

    private async Task<(int Code, string Error)> StartAsync(params (string, string)[] environment) =>
        await HsmProcess.DoAsync(["run", "--state", _folder.File("h")], null, environment);

    private async Task LoadsElsewhereAsync(string program, string[] arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(File.Exists(Marker), $"{environment[0].Name} has no effect on {program}");
        File.Delete(Marker);
    }
}
