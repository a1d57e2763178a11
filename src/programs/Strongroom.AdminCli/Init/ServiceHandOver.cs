using System.Diagnostics;
using Strongroom.AdminCli.Backups;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Init;

/// <summary>
/// The last step of <c>strongroom init</c> in the folder of an installed systemd service: lets the service run the deployment, and makes the first backup
/// through it. <c>join</c> and <c>restore</c> end with it too, but without the backup. Only root can do that, so root's
/// process does it after the other steps have run as the folder's owner (<see cref="DeploymentOwner"/>).
/// </summary>
internal sealed class ServiceHandOver(Layout layout, string service)
{
    private const string Variable = "STRONGROOM_HAND_OVER";
    private static readonly TimeSpan ServerStartTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Whether root's process does the hand-over after this process has ended.</summary>
    public static bool IsPending => Environment.GetEnvironmentVariable(Variable) is not null;

    internal bool IsAfterInit { get; init; }

    internal bool IsAfterDryRun { get; init; }

    /// <summary>Whether the command is the top-level init, join or restore, which end with the hand-over.</summary>
    public static bool AppliesTo(Command command) =>
        (command.Name is InitCommand.Name or "join" or "restore") && command.Parents.All(parent => parent is RootCommand);

    /// <summary>Returns the step that hands the deployment to the systemd service after init, join or restore.</summary>
    /// <returns>Null for other commands, or if no service is installed.</returns>
    public static ServiceHandOver? For(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var setsMachineUp = AppliesTo(command) && parsed.Action == command.Action; // not for --help
        return setsMachineUp && ServiceUnit.FindInstalled(parsed.Layout()) is { } service
            ? new(parsed.Layout(), service) { IsAfterInit = command.Name == InitCommand.Name, IsAfterDryRun = RestoreCommand.IsDryRun(parsed) }
            : null;
    }

    /// <summary>Creates DIR if needed. If root owns it, as on a new disk, gives it to the service's user.</summary>
    /// <remarks>Does nothing if DIR already has a deployment, or if that user does not exist.</remarks>
    public async Task PrepareFolderAsync()
    {
        if (DeploymentFile.Exists(layout) || ServiceUnit.FindUser(service) is not { } user)
        {
            return;
        }

        const string Script = """mkdir -p "$0" && chown --from=root "$1:" "$0/" && chmod 755 "$0/" """;
        if (await RunProgramAsync("sh", ["-c", Script, layout.Root, user], CancellationToken.None) != 0)
        {
            throw new RefusalException($"{layout.Root} can't be prepared for the user {user}. The line above says why.");
        }
    }

    /// <summary>Tells a child process that a hand-over follows, so that <see cref="IsPending"/> is true there.</summary>
    public void MarkAsPending(ProcessStartInfo start) => start.Environment[Variable] = service;

    /// <summary>The same step as a command for root, without the backup.</summary>
    public string ManualCommand => $"systemctl enable --now {service}";

    /// <summary>Shows how to start an installed but stopped service, unless this command will start it.</summary>
    /// <param name="purpose">Completes "To let the service …".</param>
    public static void ShowIfNeeded(Layout layout, string purpose)
    {
        if (ServiceUnit.FindInstalled(layout) is { } service && !IsPending && ServiceUnit.FindRunning(layout) is null)
        {
            Screen.Line($"To let the service {service} {purpose}, run as root:");
            Screen.Command(new ServiceHandOver(layout, service).ManualCommand);
        }
    }

    /// <summary>Starts the service. After init, also backs up and invites machines. Returns the exit code.</summary>
    public async Task<int> RunAsync(CancellationToken cancel)
    {
        var isMachine = MachineList.Find(layout) is not null;

        // A restore may be only a drill. Don't enable the service for such a copy, unless it runs its own etcd.
        var mustStartAtBoot = IsAfterInit || isMachine || ClusterRestore.HasReplacedLostSite(layout);
        if (IsAfterDryRun || (!mustStartAtBoot && ServiceUnit.FindEnabled(layout) is null))
        {
            return 0;
        }

        Screen.Line();
        var wasRunning = ServiceUnit.FindRunning(layout) is not null;

        await SystemctlAsync(["enable", "--quiet", "--now", service], cancel);
        await AwaitServersAsync(cancel);
        Screen.Done($"the service {service} runs {layout.Root}, also after each start of this machine");
        if (!wasRunning)
        {
            Screen.Line(
                $"The HSMs were started before the service. They enter its sandbox at their next start, after which they are sealed: systemctl restart {service}"
            );
        }

        if (!IsAfterInit)
        {
            return 0;
        }

        var cluster = DeploymentFile.Read(layout).Clusters[0];
        string[] backup = ["backup", "create", "--dir", layout.Root, "--cluster", cluster.Cluster, "--region", new RegionFiles(layout).RegionOf(cluster)];
        var exitCode = await RunProgramAsync(Environment.ProcessPath!, backup, cancel);
        if (exitCode != 0 || !isMachine)
        {
            return exitCode;
        }

        return await RunProgramAsync(Environment.ProcessPath!, ["machine", "invite", "--dir", layout.Root], cancel);
    }

    // Waits until the service has restarted the servers. A timeout is not an error: `status` shows the cause.
    private async Task AwaitServersAsync(CancellationToken cancel)
    {
        var serverNames = ListWantedServers();
        for (var poll = new PollTimer(ServerStartTimeout); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            var isProcessRunning = await AreRunningAsync(layout.SupervisorSocket, names: ["servers"]);
            var areServersRunning = isProcessRunning && await AreRunningAsync(layout.ServersSocket, serverNames);
            if (areServersRunning && await CanReachStoreAsync(cancel))
            {
                return;
            }
        }

        async Task<bool> AreRunningAsync(string socket, string[] names)
        {
            var reports = await SupervisorSocket.AskAsync(socket, SupervisorVerb.Report, cancel);
            var runningNames = reports?.Where(child => child.State == ChildState.Running).Select(child => child.Name);
            return runningNames is not null && names.All(runningNames.Contains);
        }
    }

    // Whether this machine's HSM reaches etcd again after the service has restarted etcd.
    // Always true if this machine is not in a list of machines.
    private async Task<bool> CanReachStoreAsync(CancellationToken cancel)
    {
        var machines = MachineList.Find(layout);
        var thisMachine = machines?.Known.FirstOrDefault(machine => machine.Name == machines.Member.Name);
        return thisMachine is null || await MachinePort.FindStateAsync(thisMachine, cancel) is { Hsm: not MachineState.WithoutStore };
    }

    private string[] ListWantedServers()
    {
        if (!new EndpointFiles(layout).Exist)
        {
            return [];
        }

        var hasKms = IsAfterInit && new KmsFiles(layout).Read() is not null;
        return hasKms ? [ChildReport.EndpointName, ChildReport.KmsName] : [ChildReport.EndpointName];
    }

    private async Task SystemctlAsync(string[] arguments, CancellationToken cancel)
    {
        if (await RunProgramAsync("systemctl", arguments, cancel) != 0)
        {
            throw new RefusalException(
                $"The cluster is set up, but `systemctl {string.Join(' ', arguments)}` failed. `journalctl -u {service}` may say why.",
                IsAfterInit ? OwnCommand.In(layout, InitCommand.Name) : "Correct that, and repeat the command."
            );
        }
    }

    // A cancellation ends only the wait.
    private static async Task<int> RunProgramAsync(string program, string[] arguments, CancellationToken cancel) =>
        (await Process.RunAsync(new ProcessStartInfo(program, arguments), CancellationToken.None).WaitAsync(cancel)).ExitCode;
}
