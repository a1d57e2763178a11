using System.Diagnostics;

namespace Strongroom.Faults;

/// <summary>A TPM 2.0 that swtpm simulates on a Unix socket in its own folder. Tests use no other TPM.</summary>
internal sealed class SimulatedTpm : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-tpm-").FullName;
    private Process? _process;

    public SimulatedTpm() => PowerOn();

    /// <summary>The value for --tpm.</summary>
    public string Device => $"swtpm:path={Socket}";

    /// <summary>The number of keys and counters in the TPM's permanent memory.</summary>
    public int Entries => (Run("getcap", "handles-persistent") + Run("getcap", "handles-nv-index")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

    private string Socket => Path.Combine(_folder, "tpm");

    /// <summary>Starts the TPM with its stored state and with empty PCRs, as after a reboot.</summary>
    public void PowerOn()
    {
        SystemTests.Require(Needs.Tpm);
        _process = Process.Start(
            "swtpm",
            [
                "socket",
                "--tpm2",
                "--tpmstate",
                $"dir={_folder}",
                "--server",
                $"type=unixio,path={Socket}",
                "--ctrl",
                $"type=unixio,path={Socket}.ctrl",
                "--log",
                $"file={_folder}/log",
                "--flags",
                "not-need-init,startup-clear",
            ]
        );
        Waiting.Until(() => _process.HasExited || (File.Exists(Socket) && TryRun("getcap", "handles-transient").Code == 0), "swtpm answers");
        Assert.False(_process.HasExited, "swtpm did not start");
    }

    public void PowerOff()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
        File.Delete(Socket);
        File.Delete(Socket + ".ctrl");
    }

    /// <summary>Measures something else into a PCR, as another firmware would.</summary>
    public void Extend(int pcr) => Run("pcrextend", $"{pcr}:sha256={new string('1', 64)}");

    /// <summary>Runs a program of tpm2-tools, which must succeed. swtpm has no resource manager, so a running HSM can fill its memory for a moment.</summary>
    public string Run(string tool, params string[] arguments)
    {
        var (code, output) = (0, "");
        Waiting.Until(
            () =>
            {
                (code, output) = TryRun(tool, arguments);
                return code == 0 || !output.Contains("out of memory for", StringComparison.Ordinal);
            },
            "the TPM has room"
        );
        Assert.True(code == 0, output);
        return output;
    }

    public (int Code, string Output) TryRun(string tool, params string[] arguments)
    {
        var start = new ProcessStartInfo($"tpm2_{tool}", ["--tcti", Device, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEnd(), process.StandardError.ReadToEnd());
        process.WaitForExit();
        return (process.ExitCode, process.ExitCode == 0 ? output : error);
    }

    public void Dispose()
    {
        PowerOff();
        Directory.Delete(_folder, recursive: true);
    }
}
