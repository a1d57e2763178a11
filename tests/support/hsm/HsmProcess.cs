using System.Diagnostics;
using System.Text;
using Strongroom.Client;
using Strongroom.HsmHost.Hardening;
using Strongroom.Wire;

namespace Strongroom.Tests;

/// <summary>The real executable, started as its launcher starts it.</summary>
internal sealed class HsmProcess : IAsyncDisposable
{
    /// <summary>The installed executable where ./test system has built it, which starts faster; else the one beside the tests.</summary>
    public static readonly string Executable = Path.Combine(
        Environment.GetEnvironmentVariable("STRONGROOM_PROGRAMS") ?? AppContext.BaseDirectory,
        "strongroom-hsm"
    );
    private readonly Process _process;
    private readonly StringBuilder _log = new();

    private HsmProcess(Process process)
    {
        _process = process;
        process.ErrorDataReceived += (_, line) =>
        {
            lock (_log)
            {
                _log.AppendLine(line.Data);
            }
        };
        process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    public static HsmProcess Start(string[] arguments, params (string Name, string Value)[] environment) => StartProgram(Executable, arguments, environment);

    /// <summary>Starts another build of the executable.</summary>
    public static HsmProcess StartProgram(string executable, string[] arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(executable, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        start.Environment.Clear();
        foreach (var (name, value) in ClosedStart.CleanEnvironment())
        {
            start.Environment[name] = value;
        }

        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        return new HsmProcess(Process.Start(start)!);
    }

    /// <summary>Starts an HSM and waits until its control socket answers.</summary>
    /// <param name="state">its state directory</param>
    /// <param name="program">the words before the HSM's own arguments; none: this build of the program</param>
    public static async Task<HsmProcess> RunAsync(string state, params string[] program)
    {
        string[] words = program.Length == 0 ? [Executable] : program;
        var process = StartProgram(words[0], [.. words[1..], "run", "--state", state, "--exit-with-parent"]);
        try
        {
            await process.WaitForAsync(state, _ => true);
            return process;
        }
        catch (HsmUnreachableException)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"the HSM has exited with {await process.ExitAsync()}: {process.Log}");
            throw;
        }
    }

    /// <summary>
    /// Finds the sockets and pipes through which a debugger can attach to a process's .NET runtime. Their names contain the process id and its start time
    /// (field 22 of proc(5)'s stat), because ids are reused and a killed process leaves its files behind.
    /// </summary>
    /// <returns>a function that lists those of one kind, even after the process has ended</returns>
    public static Func<string, IEnumerable<string>> DoorsOf(int process)
    {
        var stat = File.ReadAllText($"/proc/{process}/stat");
        var started = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19];
        string[] folders = ["/tmp/", Path.GetTempPath()]; // an HSM does not get the tests' TMPDIR
        return kind => folders.Distinct().SelectMany(folder => Directory.EnumerateFileSystemEntries(folder, $"{kind}-{process}-{started}-*"));
    }

    /// <summary>Finds the threads of a process that have a name.</summary>
    /// <returns>their folders; see proc(5)</returns>
    public static IEnumerable<string> ThreadsOf(int process, string name)
    {
        return Directory.GetDirectories($"/proc/{process}/task").Where(HasName);

        bool HasName(string thread)
        {
            try
            {
                return File.ReadAllText(Path.Combine(thread, "comm")).Trim() == name;
            }
            catch (IOException)
            {
                return false; // it has ended since it was listed
            }
        }
    }

    /// <summary>Runs one command of the executable to its end.</summary>
    public static async Task<(int Code, string Error)> DoAsync(string[] arguments, string? input = null, params (string Name, string Value)[] environment)
    {
        await using var process = Start(arguments, environment);
        if (input is not null)
        {
            await process._process.StandardInput.WriteAsync(input);
        }

        process._process.StandardInput.Close();
        return (await process.ExitAsync(), process.Log);
    }

    /// <summary>Waits until the HSM's description is as the test wants it.</summary>
    public async Task<DescribeHsmReply> WaitForAsync(string state, Func<DescribeHsmReply, bool> reached, Func<bool>? hasExited = null)
    {
        return (
            await Waiting.ForAsync<DescribeHsmReply?>(DescribeAsync, description => description.HasValue && reached(description.Value), _ => $"the log: {Log}")
        )!.Value;

        async Task<DescribeHsmReply?> DescribeAsync()
        {
            await using var control = new ControlClient(Path.Combine(state, "control.sock"));
            try
            {
                return await control.DescribeAsync();
            }
            catch (HsmUnreachableException) when (!(hasExited?.Invoke() ?? _process.HasExited))
            {
                return null;
            }
        }
    }

    public void CloseInput() => _process.StandardInput.Close();

    public void Kill() => _process.Kill();

    public void Signal(string name) => Process.Start("kill", [$"-{name}", $"{_process.Id}"]).WaitForExit();

    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Waiting.Limit);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
    }
}
