using System.ComponentModel;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>
/// Keeps one program running until it is told to stop. The program shares nothing with this process, and continues when this process ends unexpectedly. The
/// next supervisor finds the program and takes it over.
/// </summary>
public sealed class SupervisedProcess(ChildProgram program, TimeProvider time, ILogger log)
{
    /// <summary>How long a program may take to end after SIGTERM before it is killed.</summary>
    public static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(10);

    private readonly ChildLog _log = new(program.LogFile);
    private readonly BackOff _backOff = new();
    private bool _hasSucceeded;

    // Only RunAsync writes this. Each report is replaced as a whole, so that readers on other threads see values of the same moment.
    private volatile ChildReport _report = new(program.Name, ChildState.Waiting, 0, 0, Cause: "");

    public ChildReport Report => _report;

    /// <summary>Whether a running program may be a child that this process has started before it ran another program.</summary>
    public bool MayBeInherited { get; init; }

    /// <summary>Gets the id of each process that was started or taken over, before it is reported. It must not throw.</summary>
    internal Action<(int Pid, bool IsTakenOver)> NoteProcess { get; init; } = _ => { };

    /// <summary>Limits the size of the program's log. Must be called regularly.</summary>
    public void RotateLog() => _log.Rotate();

    /// <summary>Starts the program again each time it ends, until <paramref name="stop"/> is cancelled. Returns when the program has ended.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var began = time.GetTimestamp();
            var cause = await RunOnceAsync(stop);
            if (stop.IsCancellationRequested)
            {
                break;
            }

            var staysEnded = program.StaysEndedAfterSuccess && _hasSucceeded;
            var wait = staysEnded ? Timeout.InfiniteTimeSpan : _backOff.NextPauseAfter(time.GetElapsedTime(began));
            _report = _report with { State = ChildState.Waiting, Pid = 0, Cause = cause };
            if (staysEnded)
            {
                log.EndedForGood(program.Name, cause);
            }
            else
            {
                log.Ended(program.Name, cause, wait.TotalSeconds);
            }

            await Task.Delay(wait, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _report = _report with { State = ChildState.Stopped, Pid = 0 };
        log.Stopped(program.Name);
    }

    /// <summary>Ends a process with SIGTERM. If the process does not end in time, SIGKILL is used.</summary>
    internal static async Task EndAsync(ChildProgram program, ProcessHandle process, TimeProvider time, ILogger log)
    {
        // A stand-in always gets SIGTERM. It makes the launcher kill the real program, and exits after that program.
        if (!program.StopsByKill || ChildProgram.IsEtcdStandIn(process))
        {
            process.AskToEnd();
            using var deadline = new CancellationTokenSource(StopWithin, time);
            if (await process.WaitAsync(time, deadline.Token))
            {
                return;
            }

            log.Killed(program.Name, process.Id, StopWithin.TotalSeconds);
        }

        try
        {
            process.End();
        }
        catch (UnauthorizedAccessException) when (program.StopsByKill)
        {
            // The process belongs to another user. Its stand-in has died, so the launcher is about to kill it.
            using var deadline = new CancellationTokenSource(StopWithin, time);
            if (!await process.WaitAsync(time, deadline.Token))
            {
                throw;
            }
        }

        await process.WaitAsync(time, CancellationToken.None);
    }

    // Takes over the running program, or starts it. Waits until it ends, and returns a text that says how it ended.
    private async Task<string> RunOnceAsync(CancellationToken stop)
    {
        using var running = program.Find();
        if (running is null)
        {
            return await StartAndWaitAsync(stop);
        }

        // A command may have started the program without `StandIn`. It then runs as the wrong user.
        var lacksStandIn = !program.IsReplaceable && program.StandIn is not null && !ChildProgram.IsEtcdStandIn(running);
        if (program.IsReplaceable || lacksStandIn)
        {
            await EndAsync(program, running, time, log);
            ReapIfInherited(running);
            return stop.IsCancellationRequested ? WithLastLogLine("ended") : await StartAndWaitAsync(stop);
        }

        NoteProcess((running.Id, IsTakenOver: true));
        _report = _report with { State = ChildState.Running, Pid = running.Id };
        log.TakenOver(program.Name, running.Id);
        if (!await running.WaitAsync(time, stop))
        {
            await EndAsync(program, running, time, log);
        }

        ReapIfInherited(running);
        return WithLastLogLine("ended");
    }

    // Returns a text that says how the program ended, or why it did not start.
    private async Task<string> StartAndWaitAsync(CancellationToken stop)
    {
        if (program.FindObstacle() is { } obstacle)
        {
            return obstacle;
        }

        await program.Prepare(stop);
        _log.MarkProcessStart();
        Process started;
        try
        {
            started = Start();
        }
        catch (Win32Exception error)
        {
            return $"{program.File} can't be started: {error.Message}";
        }

        using var process = started;
        NoteProcess((process.Id, IsTakenOver: false));
        _report = _report with { State = ChildState.Running, Pid = process.Id, Starts = _report.Starts + 1 };
        log.Started(program.Name, process.Id);
        try
        {
            await process.WaitForExitAsync(stop);
        }
        catch (OperationCanceledException)
        {
            // Null if the process has just ended.
            using var handle = ProcessHandle.Open(process.Id);
            if (handle is not null)
            {
                await EndAsync(program, handle, time, log);
            }

            await process.WaitForExitAsync(CancellationToken.None);
        }

        _hasSucceeded = process.ExitCode == 0;
        var exitCode = process.ExitCode; // 128 + N stands for the signal N.
        return WithLastLogLine(exitCode > 128 ? $"ended by signal {exitCode - 128}" : $"ended with exit code {exitCode}");
    }

    private void ReapIfInherited(ProcessHandle ended)
    {
        if (MayBeInherited)
        {
            ended.Reap();
        }
    }

    private string WithLastLogLine(string how) => _log.ReadLastLine() is { Length: > 0 } line ? $"{how}; last line: {line}" : how;

    private Process Start()
    {
        string[] command = [.. program.StandIn ?? [program.File], .. program.Arguments];
        if (program.IsReplaceable)
        {
            // When memory runs out, the kernel ends this program first (proc(5)). .NET can't set the score before the program runs.
            command = ["/bin/bash", "-c", """echo 500 >/proc/self/oom_score_adj; exec "$0" "$@" """, .. command];
        }
        else if (!Path.IsPathRooted(command[0]))
        {
            command = ["/usr/bin/env", .. command]; // .NET would search this process's folders, not the program's PATH.
        }

        // A program that ends with the supervisor watches its standard input. Its own session keeps Ctrl-C from reaching it.
        using var noInput = program.EndsWithParent ? null : StandardHandles.OpenNull();
        using var output = StandardHandles.OpenLog(program.LogFile);
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = program.EndsWithParent,
            StartDetached = program.EndsWithParent,
            StandardInputHandle = noInput,
            StandardOutputHandle = output,
            StandardErrorHandle = output,
            InheritedHandles = [],
            WorkingDirectory = "/",
        };
        start.Environment.Clear();
        foreach (var (name, value) in program.Environment)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }
}
