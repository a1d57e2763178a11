using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>Starts and stops the supervisor of a DIR from another process.</summary>
public sealed class SupervisorControl(Layout layout, TimeProvider? time = null)
{
    // A supervisor that fails ends at once, so only a very busy machine needs this long.
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(60);

    // HSMs end first, then their etcd.
    private static readonly TimeSpan StopWithin = (2 * SupervisedProcess.StopWithin) + TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Ensures that a supervisor runs and has applied strongroom.json. If one already runs, it continues.</summary>
    /// <exception cref="RefusalException">The supervisor did not start within a minute. The message contains the end of its log.</exception>
    public async Task<ChildReport[]> StartAsync(CancellationToken cancel)
    {
        if (DeploymentFile.Read(layout).Clusters.Any(cluster => cluster.Etcd is not null || cluster.Member is not null))
        {
            OwnEtcd.RequireInstalled();
        }

        await TakeOverIfGoneAsync(cancel);

        // Let root start the service. HSMs that this command started itself would run outside the service's sandbox.
        if (RootCaller.StartsService && DeploymentFile.Exists(layout) && ServiceUnit.FindRunning(layout) is null)
        {
            await RootCaller.AskAsync(RootRequest.StartService, cancel);
        }

        Process? started = null;
        try
        {
            for (var poll = new PollTimer(StartWithin, _time); !poll.IsOver; await poll.PauseAsync(cancel))
            {
                if (await AskToReloadAsync(cancel) is { } report)
                {
                    return report;
                }

                // Launch only when no supervisor holds DIR. The holder is either a killed supervisor that will release
                // DIR soon, or one that another command has just started and that will answer.
                if (PidFile.FindSupervisorPid(layout) is null)
                {
                    if (started is { HasExited: true })
                    {
                        break;
                    }

                    started ??= LaunchSupervisor();
                }
            }
        }
        finally
        {
            started?.Dispose();
        }

        throw SupervisorFailure("did not start");
    }

    /// <summary>Renews only a supervisor that runs replaced code, because a renewal interrupts the KMS.</summary>
    public async Task RenewIfOutdatedAsync(CancellationToken cancel)
    {
        await TakeOverIfGoneAsync(cancel);
        if (PidFile.FindSupervisorPid(layout) is { } supervisor && ReplacedCode.Of(supervisor) is not [])
        {
            await ReplaceServersAsync(() => RenewAsync(cancel), cancel);
        }
    }

    /// <summary>Makes the supervisor and the servers run the installed programs. The HSMs and etcd continue meanwhile.</summary>
    public async Task RenewAsync(CancellationToken cancel)
    {
        await TakeOverIfGoneAsync(cancel);
        var children = await SupervisorSocket.AskAsync(layout, SupervisorVerb.Renew, cancel) ?? [];
        if (children.Any(child => child.IsFromTooOld))
        {
            throw new RefusalException($"The supervisor of {layout.Root} can't restart itself, because {OldestVersion.Cause}.");
        }

        // Without the servers' process, no supervisor runs, or it is part of `strongroom dev`.
        if (Array.Find(children, child => child.Name == ServersProgram.Name) is { } servers)
        {
            await AwaitRenewalAsync(servers, cancel);
        }
    }

    /// <summary>Replaces a supervisor that runs from another installation folder. That supervisor would restart the
    /// HSMs and servers with the programs in its own folder. The HSMs keep running.</summary>
    /// <returns>A refusal if the supervisor has another version and can't be replaced. Otherwise null.</returns>
    public async Task<RefusalException?> TakeOverAsync(CancellationToken cancel)
    {
        using var supervisor = ProcessHandle.FindListeningOn(layout.SupervisorSocket);
        if (supervisor is null || supervisor.Id == Environment.ProcessId || Path.GetDirectoryName(ProcFiles.FindProgram(supervisor.Id)) is not { } folder)
        {
            return null;
        }

        var runsInstalledProgram = folder == InstalledPrograms.Folder && !ProcFiles.IsProgramGone(supervisor.Id);
        if (runsInstalledProgram || ProcFiles.IsProgramGone(Environment.ProcessId) || await AskForReportAsync(cancel) is not [var report, ..])
        {
            return null;
        }

        var version = report.SenderVersion ?? "unknown";
        if (await FindManualStepAsync(supervisor.Id, cancel) is { } remedy)
        {
            var message = $"Version {version} in {folder} still runs {layout.Root}, not {InstalledPrograms.Version}.";
            return version == InstalledPrograms.Version ? null : new RefusalException(message, remedy);
        }

        supervisor.End();
        await supervisor.WaitAsync(_time, cancel);
        await StartAsync(cancel);
        return null;
    }

    /// <summary>Whether a supervisor of a later version runs.</summary>
    public async Task<bool> IsNewerAsync(CancellationToken cancel) =>
        await AskForReportAsync(cancel) is [{ SenderVersion: { } version }, ..] && Version.Parse(version) > Version.Parse(InstalledPrograms.Version);

    /// <summary>Ends a supervisor that a command has started, so that a service can run DIR. The HSMs continue, and the service takes them over.</summary>
    /// <returns>False if no supervisor runs, if a service has started it, or if its HSMs can't be taken over.</returns>
    public async Task<bool> YieldToServiceAsync(CancellationToken cancel)
    {
        using var supervisor = ProcessHandle.FindListeningOn(layout.SupervisorSocket);
        if (supervisor is null || ServiceUnit.FindByMainProcess(supervisor.Id) is not null || !await CanTakeOverHsmsAsync(cancel))
        {
            return false;
        }

        supervisor.End();
        return await supervisor.WaitAsync(_time, cancel);
    }

    /// <summary>Whether a supervisor answers now or within <paramref name="within"/>. systemd needs a moment to start one again.</summary>
    public Task<bool> AnswersAsync(TimeSpan within, CancellationToken cancel) =>
        new PollTimer(within, _time).WaitUntilAsync(async () => await AskForReportAsync(cancel) is not null, cancel);

    /// <summary>Makes the running supervisor apply strongroom.json. This method never starts a supervisor, so the
    /// supervisor's own child processes can call it.</summary>
    /// <exception cref="RefusalException">No supervisor answers.</exception>
    public async Task ReloadAsync(CancellationToken cancel) =>
        _ = await AskToReloadAsync(cancel) ?? throw new RefusalException($"The supervisor of {layout.Root} does not answer.");

    /// <summary>Stops the supervisor and everything that it runs, and processes that a killed supervisor has left. Returns false if nothing ran.</summary>
    public async Task<bool> StopAsync(CancellationToken cancel)
    {
        using var supervisor = await FindSupervisorAsync(cancel);
        if (supervisor is not null)
        {
            supervisor.AskToEnd();
            using var timeout = new CancellationTokenSource(StopWithin, _time);
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
            if (!await supervisor.WaitAsync(_time, deadline.Token))
            {
                cancel.ThrowIfCancellationRequested();
                supervisor.End();
                await supervisor.WaitAsync(_time, cancel);
            }
        }

        var hadLeftProcesses = await new LeftProcesses(layout, _time).StopAsync(_ => true);
        return hadLeftProcesses || supervisor is not null;
    }

    /// <summary>Ends one HSM, and waits until the supervisor has started it with the installed program.</summary>
    public Task RestartAsync(string hsm, CancellationToken cancel) => RestartAsync(hsm, isSilent: false, cancel);

    /// <inheritdoc cref="RestartAsync(string, CancellationToken)"/>
    /// <param name="isSilent">Whether the HSM has stopped answering. It is then killed sooner: see <see cref="KillDeadline"/>.</param>
    public async Task RestartAsync(string hsm, bool isSilent, CancellationToken cancel)
    {
        var before = FindHsm(await StartAsync(cancel));
        using var process = ProcessHandle.Open(before.Pid);
        if (process is null || FindHsm(await ReadChildrenAsync()) != before)
        {
            return; // the supervisor is about to start it, or has just done so
        }

        process.AskToEnd();
        process.Resume();
        var deadline = new KillDeadline(isSilent, () => ProcFiles.WaitsForDisk(before.Pid), _time);
        var poll = new PollTimer(TimeSpan.MaxValue, _time);
        while (FindHsm(await ReadChildrenAsync()).Starts == before.Starts)
        {
            if (deadline.IsOver())
            {
                process.End();
            }

            await poll.PauseAsync(cancel);
        }

        ChildReport FindHsm(ChildReport[] children) =>
            Array.Find(children, child => child.Name == hsm) ?? throw new RefusalException($"The supervisor of {layout.Root} does not run {hsm}.");

        async Task<ChildReport[]> ReadChildrenAsync() => await AskForReportAsync(cancel) ?? await StartAsync(cancel);
    }

    /// <summary>Waits until these HSMs or etcd members stop. First remove them from strongroom.json.</summary>
    public async Task AwaitRemovedAsync(IReadOnlyCollection<string> hsms, CancellationToken cancel)
    {
        for (var poll = new PollTimer(StopWithin, _time); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            if (PidFile.FindSupervisorPid(layout) is null)
            {
                await new LeftProcesses(layout, _time).StopAsync(hsms.Contains);
                return;
            }

            var children = await SupervisorSocket.AskAsync(layout, SupervisorVerb.Reload, cancel);
            if (children is not null && !children.Any(child => hsms.Contains(child.Name)))
            {
                return;
            }
        }

        throw new RefusalException($"{string.Join(", ", hsms)}: not stopped within {StopWithin.TotalSeconds} s.");
    }

    private Task<ChildReport[]?> AskForReportAsync(CancellationToken cancel) => SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel);

    private RefusalException SupervisorFailure(string failure)
    {
        var lastLines = string.Join('\n', LogTail.Read(layout.SupervisorLog, 10));
        return new($"The supervisor of {layout.Root} {failure}. The end of {layout.SupervisorLog}:\n{lastLines}");
    }

    // Replaces a supervisor whose program was deleted or moved, because that supervisor can't start any child.
    private async Task TakeOverIfGoneAsync(CancellationToken cancel)
    {
        if (PidFile.FindSupervisorPid(layout) is { } supervisor && ProcFiles.IsProgramGone(supervisor))
        {
            await ReplaceServersAsync(() => TakeOverAsync(cancel), cancel);
        }
    }

    // Replaces the supervisor, which restarts the servers. Then waits until each server that ran before runs again.
    private async Task ReplaceServersAsync(Func<Task> replaceSupervisor, CancellationToken cancel)
    {
        var before = await AskServersAsync(cancel) ?? [];
        var runningBefore = before.Where(part => part.State == ChildState.Running).Select(part => part.Name).ToHashSet();
        await replaceSupervisor();
        if (runningBefore.Count == 0)
        {
            return;
        }

        var poll = new PollTimer(StartWithin, _time);
        var cause = await poll.ReadUntilAsync(() => FindOutageAsync(runningBefore, cancel), outage => outage is null, cancel);
        if (cause is not null)
        {
            var status = Procedures.Reporting.OwnCommand.In(layout, "status");
            throw new RefusalException($"The servers don't serve after their restart: {cause}", status);
        }
    }

    // Returns why one of these servers does not run, or null. Ignores a server that is missing from the report,
    // because it may have been disabled.
    private async Task<string?> FindOutageAsync(HashSet<string> names, CancellationToken cancel)
    {
        if (await AskServersAsync(cancel) is not { } parts)
        {
            return "they have not answered";
        }

        // The endpoint is an exception: it is also missing while it starts. Its files show whether it still exists.
        var awaitsEndpoint = names.Contains(ChildReport.EndpointName) && new EndpointFiles(layout).Exist;
        if (awaitsEndpoint && !Array.Exists(parts, part => part.Name == ChildReport.EndpointName))
        {
            return $"{ChildReport.EndpointName}: it is still starting";
        }

        var down = Array.Find(parts, part => names.Contains(part.Name) && part.State != ChildState.Running);
        return down is null ? null : $"{down.Name}: {down.Cause}";
    }

    // Returns null unless the servers answer, and the running supervisor has started them.
    private async Task<ChildReport[]?> AskServersAsync(CancellationToken cancel)
    {
        var children = await AskForReportAsync(cancel) ?? [];
        var areStarted = children.Any(child => child is { Name: ServersProgram.Name, Starts: > 0 });
        return areStarted ? await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Report, cancel) : null;
    }

    private async Task AwaitRenewalAsync(ChildReport former, CancellationToken cancel)
    {
        for (var poll = new PollTimer(StartWithin, _time); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            if (await AskForReportAsync(cancel) is [{ SenderStart: var start }, ..] && start != former.SenderStart)
            {
                return;
            }
        }

        throw SupervisorFailure("did not restart");
    }

    // Returns what the operator must do if this process can't replace the supervisor. Null if it can.
    internal async Task<string?> FindManualStepAsync(int supervisor, CancellationToken cancel)
    {
        if (supervisor == 1) // the main process of a container
        {
            return "Start the container with this version's image.";
        }

        if (ServiceUnit.FindByMainProcess(supervisor) is { } service)
        {
            return $"Install this version into that folder, or change the path in the service {service}.";
        }

        if (await IsNewerAsync(cancel))
        {
            return "Use the programs in that folder.";
        }

        return await CanTakeOverHsmsAsync(cancel) ? null : $"Stop it first: {Procedures.Reporting.OwnCommand.In(layout, "stop")}";
    }

    // Whether this version may take over the HSMs. Those of `strongroom dev`, which has no servers' process, end with their supervisor.
    private async Task<bool> CanTakeOverHsmsAsync(CancellationToken cancel) =>
        await AskForReportAsync(cancel) is { } children && children.Any(child => child.Name == ServersProgram.Name && !child.IsFromTooOld);

    // Asks the supervisor and then the servers to reload. The servers need not answer: if they don't, they are still
    // starting, and will read the files anyway.
    private async Task<ChildReport[]?> AskToReloadAsync(CancellationToken cancel)
    {
        var report = await SupervisorSocket.AskAsync(layout, SupervisorVerb.Reload, cancel);
        if (report is not null)
        {
            await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Reload, cancel);
        }

        return report;
    }

    // Finds the supervisor by its socket, or by its command line if it has just started. The pid file only shows
    // whether to keep looking, because after a crash its id may belong to another program.
    private async Task<ProcessHandle?> FindSupervisorAsync(CancellationToken cancel)
    {
        for (var poll = new PollTimer(StartWithin, _time); ; await poll.PauseAsync(cancel))
        {
            var supervisor = ProcessHandle.FindListeningOn(layout.SupervisorSocket)
                ?? ProcessHandle.FindByCommandLine(Path.GetFileName(InstalledPrograms.Strongroom), ["supervise", "--dir", layout.Root]);
            if (supervisor is not null)
            {
                return supervisor;
            }

            if (PidFile.FindSupervisorPid(layout) is not { } holder)
            {
                return null;
            }

            if (poll.IsOver)
            {
                throw new RefusalException($"The supervisor of {layout.Root} does not answer. It may be process {holder}.");
            }
        }
    }

    // The supervisor must not inherit file descriptors, or the pipe of `strongroom up | less` would never close.
    // .NET can't set a program's umask. So a shell sets it, creates the log ($1) with it, and becomes the supervisor ($0).
    private Process LaunchSupervisor()
    {
        DevelopmentMode.RequireOff(layout);
        const string Script = """umask 077; exec >>"$1" 2>&1; shift; exec "$0" "$@" """;
        string[] command = [InstalledPrograms.Strongroom, layout.SupervisorLog, "supervise", "--dir", layout.Root];
        using var noInput = StandardHandles.OpenNull();
        return Process.Start(
            new ProcessStartInfo("bash", ["-c", Script, .. command])
            {
                StandardInputHandle = noInput,
                InheritedHandles = [],
                WorkingDirectory = "/",
            }
        )!;
    }
}
