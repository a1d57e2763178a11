using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class SupervisedProcessTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly CancellationTokenSource _stop = new();

    [Fact]
    public async Task Killed_program_is_restarted_and_its_report_has_the_reason()
    {
        var (process, run) = Supervise("echo about to sleep; exec sleep 1000");
        var first = await WaitAsync(process, report => report.State == ChildState.Running);
        await WaitAsync(process, _ => Log().Contains("about to sleep", StringComparison.Ordinal));

        Process.GetProcessById(first.Pid).Kill();
        var second = await WaitAsync(process, report => report is { State: ChildState.Running, Starts: 2 });

        Assert.NotEqual(first.Pid, second.Pid);
        Assert.Equal("ended by signal 9; last line: about to sleep", second.Cause);
        await StopAsync(run);
    }

    [Fact]
    public async Task A_running_program_is_taken_over_and_not_started_again()
    {
        const string Script = "echo taken; while :; do sleep 0.2; done";
        var (first, firstRun) = Supervise(Script);
        var started = await WaitAsync(first, report => report.State == ChildState.Running);
        await WaitAsync(first, _ => Log().Contains("taken", StringComparison.Ordinal));

        // This is the next supervisor. The first one goes on here, because both are parts of this process.
        var (second, secondRun) = Supervise(Script);
        var found = await WaitAsync(second, report => report.State == ChildState.Running);

        Assert.Equal((started.Pid, 0), (found.Pid, found.Starts));
        await StopAsync(Task.WhenAll(firstRun, secondRun));
        Assert.False(Directory.Exists($"/proc/{started.Pid}"));
    }

    [Fact]
    public async Task Full_log_is_rotated_and_the_program_keeps_writing()
    {
        var (process, run) = Supervise(
            "head -c 17000000 /dev/zero | tr '\\0' x; echo; echo full; while [ ! -e \"$0.go\" ]; do sleep 0.1; done; echo after; exec sleep 1000",
            _folder["x"]
        );
        await WaitAsync(process, _ => Log().Contains("full", StringComparison.Ordinal));
        process.RotateLog();

        Assert.Equal(0, new FileInfo(_folder["log"]).Length);
        Assert.True(new FileInfo(_folder["log.1"]).Length > 17_000_000);
        await File.WriteAllTextAsync(_folder["x.go"], "", TestContext.Current.CancellationToken);
        await WaitAsync(process, _ => Log() == "after");
        await StopAsync(run);
    }

    [Fact]
    public async Task A_program_that_keeps_failing_is_started_again_after_ever_longer_waits()
    {
        var clock = new TestClock();
        var (process, run) = Supervise("echo no luck >&2; exit 7", clock);

        var first = await clock.NextWaitAsync();
        clock.Advance(first);
        var second = await clock.NextWaitAsync();

        var third = process.Report;
        Assert.Equal((ChildState.Waiting, 3, BackOff.First), (third.State, third.Starts, first));
        Assert.True(second > first);
        Assert.Equal("ended with exit code 7; last line: no luck", third.Cause);
        Assert.Equal(["no luck", "no luck", "no luck"], Log().Split('\n', StringSplitOptions.RemoveEmptyEntries));
        await StopAsync(run);
    }

    [Fact]
    public async Task A_child_program_inherits_no_environment_variable()
    {
        Environment.SetEnvironmentVariable("STRONGROOM_TEST_LEAK", "leaked");
        var (process, run) = Supervise("/usr/bin/env; exec sleep 1000");
        await WaitAsync(process, _ => Log().Contains("GIVEN", StringComparison.Ordinal));

        // Variables that a shell sets by itself are not a leak.
        Assert.Equal(
            ["GIVEN=1"],
            Log().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line.Split('=')[0] is not ("PWD" or "SHLVL" or "_" or "OLDPWD"))
        );
        await StopAsync(run);
    }

    [Fact]
    public async Task Stop_ends_a_program_that_handles_SIGTERM_and_leaves_no_process()
    {
        var (process, run) = Supervise("exec sleep 1000");
        var running = await WaitAsync(process, report => report.State == ChildState.Running);

        await StopAsync(run);

        Assert.Equal(ChildState.Stopped, process.Report.State);
        Assert.False(Directory.Exists($"/proc/{running.Pid}"));
    }

    [Fact]
    public async Task Stopping_kills_a_program_that_ignores_SIGTERM_after_the_deadline()
    {
        var clock = new TestClock();
        var (process, run) = Supervise("trap '' TERM; echo deaf; while :; do sleep 0.2; done", clock);
        var running = await WaitAsync(process, report => report.State == ChildState.Running);
        await WaitAsync(process, _ => Log().Contains("deaf", StringComparison.Ordinal));

        await _stop.CancelAsync();
        Assert.Equal(SupervisedProcess.StopWithin, await clock.NextWaitAsync());
        var poll = await clock.NextWaitAsync();
        clock.Advance(SupervisedProcess.StopWithin - poll);
        await clock.NextWaitAsync();
        Assert.True(Directory.Exists($"/proc/{running.Pid}"));
        await Waiting.UntilAsync(() =>
        {
            clock.Advance(poll);
            return run.IsCompleted;
        });

        await run;
        Assert.False(Directory.Exists($"/proc/{running.Pid}"));
    }

    [Fact]
    public async Task Missing_program_is_reported_by_name()
    {
        var missing = _folder["missing"];
        var process = new SupervisedProcess(
            new ChildProgram("x", missing, [], new Dictionary<string, string>(), _folder["log"]),
            TimeProvider.System,
            NullLogger.Instance
        );
        var run = process.RunAsync(_stop.Token);

        var report = await WaitAsync(process, report => report.Cause.Length > 0);

        Assert.Contains(missing, report.Cause, StringComparison.Ordinal);
        await StopAsync(run);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _folder.Dispose();
    }

    private (SupervisedProcess Process, Task Run) Supervise(string script, TimeProvider? time = null) => Supervise(script, "sh", time);

    private (SupervisedProcess Process, Task Run) Supervise(string script, string zero, TimeProvider? time = null)
    {
        var program = new ChildProgram("x", "/bin/sh", ["-c", script, zero], new Dictionary<string, string> { ["GIVEN"] = "1" }, _folder["log"]);
        var process = new SupervisedProcess(program, time ?? TimeProvider.System, NullLogger.Instance);
        return (process, process.RunAsync(_stop.Token));
    }

    private string Log() => string.Join('\n', LogTail.Read(_folder["log"], 100));

    private async Task StopAsync(Task run)
    {
        await _stop.CancelAsync();
        await run.WaitAsync(Waiting.Limit);
    }

    private static Task<ChildReport> WaitAsync(SupervisedProcess process, Func<ChildReport, bool> condition) =>
        Waiting.ForAsync(() => Task.FromResult(process.Report), condition);
}
