using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Audit.Tests.Crashes;

/// <summary>Runs the writer in its own process, so that tests can kill it.</summary>
internal sealed class WriterProcess : IDisposable
{
    private readonly Process _process;
    private readonly Task _reading;
    private readonly List<(ulong Thread, ulong Number)> _acknowledged = [];

    public WriterProcess(string folder, string mode, int threads, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Strongroom.Audit.Writer")) { RedirectStandardOutput = true };
        foreach (var argument in new[] { folder, mode, threads.ToString(CultureInfo.InvariantCulture) })
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        _reading = Task.Run(ReadAsync);
    }

    /// <summary>Waits for the first acknowledgement, lets the process run, and kills it (SIGKILL). Returns the acknowledged events.</summary>
    public async Task<IReadOnlyList<(ulong Thread, ulong Number)>> KillAfterAsync(TimeSpan running)
    {
        await AcknowledgesAsync();
        await RealTime.PassAsync(running);
        return await KillAsync();
    }

    /// <summary>Like <see cref="KillAfterAsync"/>, but kills the process when the condition is true.</summary>
    public async Task<IReadOnlyList<(ulong Thread, ulong Number)>> KillWhenAsync(Func<bool> condition)
    {
        await AcknowledgesAsync();
        await Waiting.UntilAsync(() => condition() || _process.HasExited, "the moment to kill the writer");
        return await KillAsync();
    }

    /// <summary>Waits until the process ends by itself. Returns the acknowledged events.</summary>
    public async Task<IReadOnlyList<(ulong Thread, ulong Number)>> EndAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Waiting.Limit);
        await _reading;
        return _acknowledged;
    }

    /// <summary>Waits for the first acknowledgement.</summary>
    public Task AcknowledgesAsync()
    {
        return Waiting.UntilAsync(() =>
        {
            lock (_acknowledged)
            {
                return _acknowledged.Count > 0 || _process.HasExited;
            }
        });
    }

    private async Task<IReadOnlyList<(ulong Thread, ulong Number)>> KillAsync()
    {
        Assert.False(_process.HasExited, "the writer ended by itself");
        _process.Kill();
        await _process.WaitForExitAsync();
        await _reading;
        Assert.NotEmpty(_acknowledged);
        return _acknowledged;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }

    private async Task ReadAsync()
    {
        // If the last line is incomplete, its event was not acknowledged. It is like a reply that was cut off.
        var rest = "";
        var buffer = new char[1 << 16];
        for (int n; (n = await _process.StandardOutput.ReadAsync(buffer)) > 0; )
        {
            var lines = (rest + new string(buffer, 0, n)).Split('\n');
            rest = lines[^1];
            lock (_acknowledged)
            {
                _acknowledged.AddRange(
                    lines[..^1]
                        .Select(l => l.Split(' '))
                        .Select(p => (ulong.Parse(p[0], CultureInfo.InvariantCulture), ulong.Parse(p[1], CultureInfo.InvariantCulture)))
                );
            }
        }
    }
}
