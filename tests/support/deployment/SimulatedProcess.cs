using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Strongroom.Deployment.Processes;

namespace Strongroom.Tests;

/// <summary>Runs a program as a task, and starts it again when it ends. Commands send signals to a process id, so a real <c>cat</c> receives them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer and no handle.")]
internal sealed class SimulatedProcess
{
    private static readonly ConcurrentDictionary<int, bool> Receivers = [];

    private readonly CancellationTokenSource _stop = new();
    private readonly Action<string> _log;
    private readonly Task _running;

    public SimulatedProcess(string name, Func<CancellationToken, Task> program, TimeSpan restartAfter, Action<string> log)
    {
        _log = log;
        Report = new(name, ChildState.Waiting, 0, 0, "");
        _running = Task.Run(() => Files.Background.RepeatAsync(restartAfter, TimeProvider.System, stop => RunOnceAsync(program, stop), _stop.Token));
    }

    /// <summary>Whether a <c>cat</c> is starting, or has got a signal that its program has not noticed yet.</summary>
    public static bool IsAnyBusy => Receivers.Any(receiver => !Sleeps(receiver.Key));

    public ChildReport Report { get; private set; }

    public Task StopAsync()
    {
        _ = _stop.CancelAsync();
        return _running;
    }

    private static bool Sleeps(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat").Contains(") S ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task RunOnceAsync(Func<CancellationToken, Task> program, CancellationToken stop)
    {
        using var receiver = Process.Start(new ProcessStartInfo("/bin/cat") { RedirectStandardInput = true })!;
        using var input = receiver.StandardInput;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Report = Report with { State = ChildState.Running, Pid = receiver.Id, Starts = Report.Starts + 1 };
        var running = program(ending.Token);
        Receivers[receiver.Id] = true;
        await Task.WhenAny(running, receiver.WaitForExitAsync(ending.Token));
        Receivers.TryRemove(receiver.Id, out _);
        await ending.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Report = Report with { State = ChildState.Waiting, Pid = 0, Cause = running.Exception?.InnerException?.Message ?? "" };
        _log($"{Report.Name} has ended. {Report.Cause}");
    }
}
