using System.Diagnostics;
using System.Text;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>
/// The HSM of a deployment, run by the test itself, because the supervisor waits longer before each restart. Every program that runs the HSM gets the clean
/// environment that the HSM requires.
/// </summary>
internal sealed class OwnHsm : IDisposable
{
    private readonly TestDeployment _deployment;
    private readonly string[] _command;
    private readonly StringBuilder _log = new();
    private Process? _process;

    /// <summary>Starts the HSM.</summary>
    /// <param name="deployment">stopped; it stays so</param>
    /// <param name="program">what runs the HSM: its own program if none is given; the arguments of the HSM come after these words</param>
    public OwnHsm(TestDeployment deployment, params string[] program)
    {
        _deployment = deployment;
        State = Assert.Single(Directory.GetDirectories(Path.Combine(deployment.Dir, "hsms")));
        _command = [.. program.Length == 0 ? [Path.Combine(deployment.Dir, "bin", "strongroom-hsm")] : program, "run", "--state", State, "--exit-with-parent"];
        Start();
    }

    /// <summary>Its state directory.</summary>
    public string State { get; }

    /// <summary>What the HSM has logged since its first start, across all restarts.</summary>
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

    public void Start()
    {
        var start = new ProcessStartInfo(_command[0], _command[1..]) { RedirectStandardInput = true, RedirectStandardError = true };
        start.Environment.Clear();
        foreach (var (name, value) in Clean)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) =>
        {
            lock (_log)
            {
                _log.AppendLine(line.Data);
            }
        };
        _process.BeginErrorReadLine();
    }

    /// <summary>kill -9.</summary>
    public void Kill()
    {
        _process!.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _process = null;
    }

    /// <summary>Waits for one of the states of <c>strongroom status</c>; returns the cause that is shown beside it.</summary>
    public string WaitFor(params string[] states)
    {
        for (var began = Stopwatch.GetTimestamp(); ; RealTime.Pass(20))
        {
            var hsm = _deployment.OnlyHsm();
            if (states.Contains(hsm.GetProperty("state").GetString()))
            {
                return hsm.GetProperty("cause").GetString()!;
            }

            // A failed HSM ends after 5 s. On a busy machine `status` may be too slow to see it, so the cause is then taken from the log.
            var hasEnded = _process!.HasExited;
            if (hasEnded && states.Contains("failed"))
            {
                _process.WaitForExit(); // waits for the rest of the log
                if (Log.Split("FAILED, serves no longer: ") is [_, var cause, ..])
                {
                    return cause.Split('\n')[0];
                }
            }

            Assert.True(!hasEnded && Stopwatch.GetElapsedTime(began) < TimeSpan.FromMinutes(2), $"not {string.Join(" or ", states)}; the HSM said: {Log}");
        }
    }

    public void Dispose()
    {
        if (_process is not null)
        {
            Kill();
        }
    }

    /// <summary>The environment, as the supervisor's launcher sets it.</summary>
    public static Dictionary<string, string> Clean { get; } =
        new()
        {
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["HOME"] = "/nonexistent",
            ["LANG"] = "C",
            ["GLIBC_TUNABLES"] = "glibc.malloc.tcache_count=0",
            ["DOTNET_EnableDiagnostics"] = "0",
            ["DOTNET_gcServer"] = "0",
            ["DOTNET_ROOT"] = Runtime,
        };

    /// <summary>Where .NET is installed.</summary>
    public static string Runtime => Path.GetFullPath(Path.Combine(System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
}
