using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>
/// Management, the servers and <c>strongroom</c> have one way for each of five jobs. Each test lists the files that need their own
/// code, with the reason. The HSM, the client packages and cloudhsm-cli are not checked.
/// </summary>
public sealed class PlumbingTests
{
    private static readonly (string Name, string Code)[] Sources =
    [
        .. from folder in (string[])["manage", "services", "programs/Strongroom.AdminCli"]
        from file in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src", folder), "*.cs", SearchOption.AllDirectories)
        select (Path.GetFileNameWithoutExtension(file), File.ReadAllText(file)),
    ];

    /// <summary>An HSM must survive its supervisor, so no program is killed with its parent.</summary>
    [Fact]
    public void Programs_are_started_by_the_static_methods_of_Process() =>
        AssertOnlyIn(@"\bnew Process\b|\bProcess\?? \w+ = new\(|\b(posix_spawn|execv)\w*\(|\bKillOnParentExit\b");

    [Fact]
    public void Local_sockets_are_opened_by_UnixSocketClient_and_UnixSocketServer() =>
        AssertOnlyIn(
            @"UnixDomainSocketEndPoint|AddressFamily\.Unix|ListenUnixSocket|NamedPipe\w+Stream",
            "MigrationLock", // Its socket is a lock, and carries no data.
            "Systemd" // sd_notify(3) uses datagrams.
        );

    /// <summary>During an upgrade, the other end can be an older release. So the released framings stay.</summary>
    [Fact]
    public void New_local_protocols_use_JsonSocket() =>
        AssertOnlyIn(
            @"UnixSocketClient\.",
            "JsonSocket",
            "ControlPlaneSocket", // Released. Closing the connection cancels the request.
            "DelegationSocket", // Released. The console acts between two messages.
            "LaunchedProgram", // Released. It streams a program's output.
            "SupervisorSocket", // Released. A request is one byte.
            "ConsoleSetup", // Only checks that a process listens.
            "ProcessHandle", // Only reads the listener's process id.
            "UnixUser" // Only reads the listener's user.
        );

    [Fact]
    public void Loops_are_run_by_Background() =>
        AssertOnlyIn(
            @"\b(while \(|for \((?!.*PollTimer).*; )![\w.]+\.IsCancellationRequested|PeriodicTimer|\bnew Timer\(|\.CreateTimer\(",
            "AccessKeyUses", // Its timer lives as long as the object, which has no task.
            "ClusterApi", // Restarts a server. It pauses only after a failure, and a reload ends that pause.
            "EndpointService", // Like ClusterApi.
            "KmsRunner", // Restarts a server after a RetryPause, which a reload ends.
            "LaunchedEtcd", // Repeats the start of a process, and returns its result.
            "SupervisedProcess", // Restarts a process.
            "WatchedLoops" // Restarts the loops of Background.
        );

    /// <summary>A delay in <c>Task.WhenAny</c> is allowed, because it is a time limit and not a pause.</summary>
    [Fact]
    public void Polls_and_retries_pause_with_PollTimer_or_Background() =>
        AssertOnlyIn(
            @"Task\s*\.Delay\((?<!WhenAny\([^;{]*)|Thread\.Sleep\(|SpinWait",
            "DeploymentRecords", // Competing writers need random pauses.
            "KmsConnection", // Adds jitter to a RetryPause.
            "SupervisedProcess", // Waits exactly as long as it has logged.
            "WatchedLoops", // Waits exactly as long as it has logged.
            "MachineCollector", // Waits once, until other machines have signed their logs.
            "IamApi", // Waits once, until all servers use a change.
            "RevocationDelay", // Waits once, until all servers use a change.
            "KeyStoreConnections", // Waits once, for running calls.
            "ManualBackups", // Waits once, for the next full second.
            "PasswordLogins" // Makes all refusals take the same time.
        );

    [Fact]
    public void Durations_are_parsed_by_TypedTime() =>
        AssertOnlyIn(
            """TimeSpan\.(Try)?Parse|ToTimeSpan\(|['"]h['"]\s*(=>|:|\))|smhd|dhms""",
            "RotationPeriod" // Vault's API has another syntax, such as 2160h0m0s.
        );

    private static void AssertOnlyIn(string pattern, params string[] exceptions)
    {
        Assert.True(Sources.Length > 500, "the sources were not found");
        var found = Sources.Where(source => Regex.IsMatch(source.Code, pattern)).Select(source => source.Name).ToArray();
        Assert.Empty(found.Except(exceptions));
        Assert.Empty(exceptions.Except(found));
    }
}
