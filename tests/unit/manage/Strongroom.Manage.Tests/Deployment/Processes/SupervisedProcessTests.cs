using System.Diagnostics;
using System.IO.Pipes;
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
        Assert.Equal(0, third.Pid);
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

        Assert.Equal((ChildState.Stopped, 0, ""), (process.Report.State, process.Report.Pid, process.Report.Cause));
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

    [Theory]
    [InlineData(0, true, 1)]
    [InlineData(1, true, 2)]
    [InlineData(0, false, 2)]
    public async Task Program_stays_ended_only_after_a_success_that_means_this(int exitCode, bool staysEnded, int minStarts)
    {
        var clock = new TestClock();
        var process = new SupervisedProcess(Shell($"exit {exitCode}") with { StaysEndedAfterSuccess = staysEnded }, clock, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);

        await WaitAsync(process, report => report.State == ChildState.Waiting && report.Starts >= minStarts);
        await StopAsync(run);

        Assert.Equal(minStarts, Math.Min(process.Report.Starts, 2));
        Assert.Equal($"ended with exit code {exitCode}", process.Report.Cause);
    }

    [Fact]
    public async Task Program_is_prepared_and_started_only_when_its_obstacle_has_gone()
    {
        var clock = new TestClock();
        var (obstacle, preparations) = ((string?)"no disk", 0);
        var program = Shell("exec sleep 1000") with { FindObstacle = () => obstacle, Prepare = PrepareAsync };
        var process = new SupervisedProcess(program, clock, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);

        var pause = await clock.NextWaitAsync();
        Assert.Equal((ChildState.Waiting, 0, "no disk", 0), (process.Report.State, process.Report.Starts, process.Report.Cause, preparations));
        obstacle = null;
        clock.Advance(pause);
        await WaitAsync(process, report => report.State == ChildState.Running);

        await _stop.CancelAsync();
        await Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return run.IsCompleted;
        });
        Assert.Equal(1, preparations);

        Task PrepareAsync(CancellationToken cancel)
        {
            Assert.Equal(_stop.Token, cancel);
            preparations++;
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(false, false, 0, 0)]
    [InlineData(true, false, 1, 0)]
    [InlineData(false, true, 0, NamedShell.Killed)]
    public async Task Running_program_is_taken_over_unless_it_is_replaceable(bool isReplaceable, bool stopsByKill, int starts, int exitCode)
    {
        using var earlier = new NamedShell("sh", [_folder.Path]);
        var program = Shell("exec sleep 1000") with { IsReplaceable = isReplaceable, StopsByKill = stopsByKill };
        var process = new SupervisedProcess(program, TimeProvider.System, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);

        var report = await WaitAsync(process, one => one.State == ChildState.Running);
        await StopAsync(run);

        Assert.Equal((starts, !isReplaceable), (report.Starts, report.Pid == earlier.Id));
        Assert.Equal(exitCode, await earlier.ExitCodeAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Program_starts_in_the_root_folder_and_has_an_input_only_when_it_ends_with_its_parent(bool endsWithParent)
    {
        var program = Shell("echo $(pwd) $(/bin/readlink /proc/self/fd/0)") with { EndsWithParent = endsWithParent };

        Assert.Contains(endsWithParent ? "last line: / pipe:" : "last line: / /dev/null", await RunOnceAsync(program), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stand_in_runs_in_the_place_of_the_program_and_replaces_one_that_runs_without_it()
    {
        using var earlier = new NamedShell("sh", [_folder.Path]);
        var program = Shell("script") with { StopsByKill = true, StandIn = ["/bin/echo", "instead"] };

        Assert.EndsWith($"last line: instead -c script {_folder.Path}", await RunOnceAsync(program), StringComparison.Ordinal);
        Assert.Equal(NamedShell.Killed, await earlier.ExitCodeAsync());
    }

    [Fact]
    public async Task Program_starts_when_its_path_has_an_equals_sign()
    {
        var shell = Path.Combine(Directory.CreateDirectory(_folder["a=b"]).FullName, "sh");
        File.CreateSymbolicLink(shell, "/bin/sh");

        Assert.Equal("ended with exit code 0; last line: started", await RunOnceAsync(Shell("echo started") with { File = shell }));
    }

    [Fact]
    public async Task Program_without_a_folder_is_found_in_its_own_PATH()
    {
        File.CreateSymbolicLink(_folder["named"], "/bin/sh");
        var program = Shell("echo started") with
        {
            File = "named",
            Environment = new Dictionary<string, string> { ["PATH"] = _folder.Path },
        };

        Assert.Equal("ended with exit code 0; last line: started", await RunOnceAsync(program));
    }

    [Fact]
    public async Task Running_stand_in_is_taken_over_and_is_asked_to_end()
    {
        using var standIn = new NamedShell("strongroom", ["serve", "--part", "etcd", _folder.Path]);
        var process = new SupervisedProcess(Shell("exit 0") with { StopsByKill = true, StandIn = ["/bin/true"] }, TimeProvider.System, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);

        Assert.Equal(standIn.Id, process.Report.Pid);
        await StopAsync(run);
        Assert.Equal(0, await standIn.ExitCodeAsync());
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "500")]
    public async Task Kernel_ends_replaceable_programs_first_when_memory_runs_out(bool isReplaceable, string? score)
    {
        var own = await File.ReadAllTextAsync("/proc/self/oom_score_adj", TestContext.Current.CancellationToken);
        var program = Shell("read -r score </proc/self/oom_score_adj; echo $score");

        var cause = await RunOnceAsync(program with { IsReplaceable = isReplaceable });

        Assert.EndsWith($"last line: {score ?? own.Trim()}", cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Program_inherits_no_descriptor_of_the_supervisor()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);

        var cause = await RunOnceAsync(Shell($"[ -e /proc/$$/fd/{pipe.GetClientHandleAsString()} ]; echo $?"));

        pipe.DisposeLocalCopyOfClientHandle();
        Assert.EndsWith("last line: 1", cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Program_that_ends_with_its_parent_leaves_the_session_of_the_terminal()
    {
        var program = Shell("read -r pid name state ppid pgrp session rest </proc/$$/stat; echo $((session == pid))");

        var cause = await RunOnceAsync(program with { EndsWithParent = true });

        Assert.EndsWith("last line: 1", cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Program_that_was_taken_over_is_started_again_when_it_ends()
    {
        using var earlier = new NamedShell("sh", [_folder.Path]);
        using var handle = ProcessHandle.Open(earlier.Id)!;
        var process = new SupervisedProcess(Shell("exec sleep 1000"), TimeProvider.System, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);

        handle.End();
        var report = await WaitAsync(process, one => one.Starts == 1);
        await StopAsync(run);

        Assert.Equal((ChildState.Running, "ended"), (report.State, report.Cause));
    }

    [Fact]
    public async Task Delay_before_a_restart_grows_only_after_short_runs()
    {
        var (clock, attempts) = (new TestClock(), 0);
        var program = Shell("exit 1") with { FindObstacle = Attempt };

        var run = new SupervisedProcess(program, clock, NullLogger.Instance).RunAsync(_stop.Token);
        var pause = await clock.NextWaitAsync();
        await StopAsync(run);

        Assert.Equal((4, BackOff.First), (attempts, pause));

        string? Attempt()
        {
            clock.Advance(++attempts <= 3 ? BackOff.Healthy : TimeSpan.Zero);
            return "no disk";
        }
    }

    [Theory]
    [InlineData("log")]
    [InlineData("missing/log")]
    public async Task Cause_has_no_line_of_an_earlier_run_and_needs_no_log(string log)
    {
        await File.WriteAllTextAsync(_folder["log"], "earlier\n", TestContext.Current.CancellationToken);

        Assert.Equal("ended with exit code 0", await RunOnceAsync(Shell("exit 0") with { LogFile = _folder[log] }));
    }

    [Fact]
    public async Task Program_gets_no_variable_of_the_starting_shell()
    {
        await RunOnceAsync(Shell("") with { File = "/usr/bin/env", Arguments = [] });

        Assert.DoesNotContain(Log().Split('\n'), line => line.Split('=')[0] is "PWD" or "OLDPWD" or "SHLVL" or "_");
    }

    [Theory]
    [InlineData(false, "x ended with exit code 0; starting it again in 0 s")]
    [InlineData(true, "x is not started again: it ended with exit code 0")]
    public async Task Log_tells_each_start_and_why_the_program_has_ended(bool staysEnded, string line)
    {
        var log = new LoggedLines();
        var program = Shell("exit 0") with { StaysEndedAfterSuccess = staysEnded };
        var run = new SupervisedProcess(program, new TestClock(), log).RunAsync(_stop.Token);

        // The second line is the last one of a program that stays ended. The other program pauses after two runs.
        await Waiting.UntilAsync(() => log.Lines.Count >= (staysEnded ? 2 : 4));
        await StopAsync(run);

        string[] lines = [.. log.Lines];
        Assert.StartsWith("x started as process ", lines[0], StringComparison.Ordinal);
        Assert.Equal((line, "x stopped"), (lines[1], lines[^1]));
    }

    [Fact]
    public async Task Log_tells_that_a_program_was_taken_over_and_had_to_be_killed()
    {
        using var deaf = new NamedShell("sh", [_folder.Path], onTerm: "");
        var (clock, log) = (new TestClock(), new LoggedLines());
        var run = new SupervisedProcess(Shell("exit 0"), clock, log).RunAsync(_stop.Token);

        await _stop.CancelAsync();
        await Waiting.UntilAsync(() =>
        {
            clock.Advance(SupervisedProcess.StopWithin);
            return run.IsCompleted;
        });

        string[] expected =
        [
            $"x is already running as process {deaf.Id}; taking it over",
            $"x (process {deaf.Id}) did not end within 10 s of SIGTERM and is killed",
            "x stopped",
        ];
        Assert.Equal(expected, log.Lines.ToArray());
    }

    // Returns how the program has ended.
    private async Task<string> RunOnceAsync(ChildProgram program)
    {
        var process = new SupervisedProcess(program with { StaysEndedAfterSuccess = true }, TimeProvider.System, NullLogger.Instance);
        var run = process.RunAsync(_stop.Token);
        var report = await WaitAsync(process, one => one.Cause.Length > 0);
        await StopAsync(run);
        return report.Cause;
    }

    private ChildProgram Shell(string script) =>
        new("x", "/bin/sh", ["-c", script, _folder.Path], new Dictionary<string, string>(), _folder["log"]) { Identity = [_folder.Path] };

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
