using System.Text.Json.Nodes;
using Strongroom.AdminCli.Status;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Logs;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom up</c>, <c>stop</c> and <c>logs</c>, and the background processes that <c>up</c> starts.</summary>
internal static class SupervisorCommands
{
    // The service's unit contains this exit code (RestartPreventExitStatus).
    private const int AlreadyRunningExitCode = 69;

    private static readonly Option<string?> Hsm = new("--hsm")
    {
        Description =
            "only this HSM's log, or that of this member of etcd; servers: that of the endpoint, the KMS and other servers; console: that of the web console",
        HelpName = "HSM",
    };
    private static readonly Option<int> Lines = new("--lines", "-n")
    {
        Description = "how many lines of each log",
        HelpName = "N",
        DefaultValueFactory = _ => 20,
    };
    private static readonly Option<bool> Follow = new("--follow", "-f") { Description = "go on until Ctrl-C" };

    public static IEnumerable<Command> Create()
    {
        yield return DeploymentCommand.Create(
            "up",
            "Start all HSMs and servers of DIR in the background. Waits until each HSM serves, or says what it waits for.",
            "strongroom up --dir .strongroom",
            UpAsync
        );
        yield return UnsealCommand.Create();
        yield return DeploymentCommand.Create(
            "stop",
            "Stop all HSMs and servers of DIR. Sessions end, and keys are kept.",
            "strongroom stop --dir .strongroom",
            StopAsync
        );
        yield return DeploymentCommand.Create(
            "logs",
            "Show the logs of the supervisor, the HSMs and the servers.",
            "strongroom logs --follow",
            LogsAsync,
            Hsm,
            Lines,
            Follow,
            CommandLineOptions.JsonLines
        );
        var supervise = DeploymentCommand.Create(
            "supervise",
            "Run the supervisor: what `up` starts.",
            "strongroom supervise --dir .strongroom",
            SuperviseAsync
        );
        supervise.Hidden = true;
        yield return supervise;
        yield return ServeCommand.Create();
        yield return PrepareEtcdCommand.Create();
    }

    private static async Task<int> UpAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        if (DeploymentFile.Read(layout).Hsms.Length == 0 && !new EndpointFiles(layout).Exist)
        {
            throw new RefusalException($"There is nothing to start in {layout.Root}.", NextCommand.ToCreateHsm(layout.Root));
        }

        await new TooOldPrograms(layout).RequireMayStartAsync(cancel);
        CreateMissingEndpoint(layout);
        await new OutdatedProcesses(layout, TimeProvider.System).RestartAsync(cancel);
        var versionConflict = await new SupervisorControl(layout).TakeOverAsync(cancel);
        await OwnService.RequireAsync(layout, TimeProvider.System, cancel);
        var status = await Screen.StepAsync("starting", () => new Readiness(layout).StartAsync(cancel), state => state.IsServing ? "every HSM serves" : null);
        var findings = StatusCommand.Show(await ChooseStatusAsync(layout, status, cancel));
        if (versionConflict is not null)
        {
            Screen.Warning($"{versionConflict.Message} {versionConflict.Remedy}");
        }

        // HSMs that wait for a person (sealed, not activated) were started as requested. Only processes that fail are an error.
        var areServersDown = status.IsServing && findings.OfKinds(FindingKind.ServersDown).Any();
        return areServersDown || status.Hsms.Any(hsm => hsm.State is HsmRunState.Down or HsmRunState.Failed) ? 1 : 0;
    }

    // Chooses the status that `up` prints. If all HSMs serve, it is the full status.
    // A sealed HSM causes findings that are normal after a start, so the full status would confuse then.
    // The exception is a missing majority, which prevents unsealing.
    private static async Task<DeploymentStatus> ChooseStatusAsync(Layout layout, DeploymentStatus statusAfterStart, CancellationToken cancel)
    {
        if (!statusAfterStart.IsServing && statusAfterStart.Hsms.All(hsm => hsm.State != HsmRunState.Sealed))
        {
            return statusAfterStart;
        }

        var reader = DeploymentHealth.ReaderOf(layout);
        var fullStatus = await reader.ReadStatusAsync(cancel);
        bool LacksMajority() => reader.AddFiles(fullStatus).Diagnose().OfKinds(FindingKind.NoMajority).Any();
        return statusAfterStart.IsServing || LacksMajority() ? fullStatus : statusAfterStart;
    }

    // Adds the endpoint that older quickstarts lack. A failure is only a warning, so that the HSMs still start.
    internal static void CreateMissingEndpoint(Layout layout)
    {
        try
        {
            var endpoint = new EndpointSetup(layout, TimeProvider.System);
            if (endpoint.HasAuthority)
            {
                endpoint.CreateIfMissing();
            }
        }
        catch (Exception broken) when (broken is RefusalException or IdentityException or IOException or UnauthorizedAccessException)
        {
            Screen.Warning($"There is no endpoint for AWS's clients: {broken.Message}");
        }
    }

    private static async Task StopAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var service = ServiceUnit.FindRunning(layout);
        await Screen.StepAsync("stopping", () => new SupervisorControl(layout).StopAsync(cancel), stopped => stopped ? "stopped" : "nothing was running");
        if (service is not null && !ServiceUnit.ContainsThisProcess(service))
        {
            Screen.Line($"The service {service} ended with it. To start it again:");
            Screen.Command($"systemctl start {service}");
        }
    }

    private static List<(string Name, string Path)> ListLogs(Layout layout, DeploymentRecord deployment)
    {
        List<(string Name, string Path)> logs = [.. deployment.Hsms.Select(hsm => (hsm.Hsm, layout.HsmLog(hsm.Id)))];
        var etcds = OwnEtcd.Of(layout, deployment);
        logs.AddRange(etcds.SelectMany(etcd => etcd.Members.Select(member => (member.Name, etcd.LogFile(member)))));
        if (Deployment.Machines.MachineList.Find(layout) is { } machines)
        {
            logs.Add((MemberProgram.Name, machines.Files.Log));
        }

        logs.Add(("servers", layout.ServersLog));
        if (File.Exists(ConsoleProgram.SettingsFile(layout)))
        {
            logs.Add((ConsoleProgram.Name, ConsoleProgram.LogFile(layout)));
        }

        return logs;
    }

    private static async Task LogsAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var wantedName = parsed.GetValue(Hsm);
        var deployment = DeploymentFile.Read(layout);
        var logs = ListLogs(layout, deployment).FindAll(log => wantedName is null || log.Name == wantedName);
        if (wantedName is null)
        {
            logs.Add(("supervisor", layout.SupervisorLog));
        }

        if (logs is [])
        {
            throw new RefusalException($"There is no HSM {wantedName} in {layout.Root}.");
        }

        foreach (var (name, path) in logs)
        {
            foreach (var line in LogTail.Read(path, parsed.GetValue(Lines)))
            {
                Show(name, line);
            }
        }

        if (parsed.GetValue(Follow))
        {
            await Task.WhenAll(logs.Select(log => LogTail.FollowAsync(log.Path, line => Show(log.Name, line), TimeProvider.System, cancel)));
        }

        void Show(string name, string line)
        {
            var isJson = parsed.GetValue(CommandLineOptions.JsonLines);
            Screen.Line(isJson ? new JsonObject { ["source"] = name, ["line"] = line }.ToJsonString() : $"{name}  {line}");
        }
    }

    private static async Task<int> SuperviseAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        TerminalSession.Leave();
        var systemd = new Systemd(Environment.GetEnvironmentVariable);
        if (systemd.PrintsToJournal)
        {
            PrintedLogs.OfProcess = new(Console.OpenStandardOutput(), isJournal: true);
        }

        using var logCopy = LogCopy.Begin(layout.SupervisorLog, systemd.PrintsToJournal);
        using var loggers = ProcessLog.Create();
        var service = new ServiceStart(layout, systemd, loggers.CreateLogger("service"));
        var unit = RenewedProcess.FindUnit();
        var supervisor = new Supervisor(layout, TimeProvider.System, loggers.CreateLogger("supervisor"), stop =>
            Task.WhenAll(service.RunAsync(stop), BackupTest.CleanUpAsync(layout, TimeProvider.System, stop))
        )
        {
            FindPassphraseFault = service.FindFault,
            Unit = unit,
            IsRenewed = RenewedProcess.IsCurrentProcess,
        };

        // A supervisor that a command has started must give its HSMs to the service (or a container's process 1).
        // The loop below asks again if a command has started yet another supervisor meanwhile.
        var control = new SupervisorControl(layout);
        var isService = Environment.ProcessId == 1 || unit is not null;
        try
        {
            // A renewed supervisor has just stopped the servers, and must start them again.
            if (!RenewedProcess.IsCurrentProcess)
            {
                await new TooOldPrograms(layout).RequireMayStartAsync(cancel);
            }

            if (isService)
            {
                await control.YieldToServiceAsync(cancel);
            }

            do
            {
                var hasRun = await supervisor.RunAsync(); // false if another supervisor runs
                if (hasRun)
                {
                    return supervisor.MustRenew ? await RenewAsync(layout, unit) : 0;
                }
            } while (isService && await control.YieldToServiceAsync(cancel));
        }
        catch (Exception failed) when (systemd.PrintsToJournal && failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            var line = $"{JournalPriority.Error}the supervisor can't run: {failed.Message} {(failed as RefusalException)?.Remedy}".TrimEnd();
            await Console.Error.WriteLineAsync(line, CancellationToken.None);
            return 1;
        }
        return AlreadyRunningExitCode;
    }

    // Replaces this process by the installed program. A changed systemd unit needs a new start by systemd instead.
    // In that case, this returns 1: systemd then restarts the supervisor, and the HSMs keep running.
    private static async Task<int> RenewAsync(Layout layout, OwnUnit? unit)
    {
        if (unit is not { NeedsNewProcess: true })
        {
            var failure = RenewedProcess.ExecInstalledProgram(unit, "supervise", "--dir", layout.Root); // returns only if exec fails
            throw new RefusalException(failure);
        }

        await Console.Error.WriteLineAsync("The unit has changed, so systemd must start the supervisor again.");
        return 1;
    }
}
