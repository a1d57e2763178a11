using Strongroom.Aws.Identities;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Sandbox;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Runs the checks of the deployment's files. A check that can't run becomes a finding.</summary>
internal static class FileChecks
{
    // The endpoint saves the uses of access keys once a minute.
    private static readonly TimeSpan RecentUse = TimeSpan.FromMinutes(10);

    /// <summary>Runs the quick checks, which all outputs include.</summary>
    public static Finding[] Run(Layout layout, DeploymentStatus status, TimeProvider time) =>
        [
            .. RunCheck(() => FindLeftovers(layout)),
            .. RunCheck(() => FindOldData(layout)),
            .. RunCheck(() => FindInterrupted(layout)),
            .. FindLostFiles(layout, status),
            .. RunCheck(() => RepositoryCheck.FindWarnings(layout, ListServingOrSealed(status))),
            .. RunCheck(() => RestoredElsewhere.Find(layout)),
            .. RunCheck(() => FindOpenJobs(layout, status)),
            .. RunCheck(() => ServiceFolders.Check(layout)),
            .. RunCheck(() => ClockStatus.Read(layout) is { } clock ? [new(FindingKind.DeletionsDelayed, "clock", clock.Text)] : []),
            .. RunCheck(() => status.Endpoint is { IsServing: true } ? FindReplacedKeysInUse(layout, time) : []),
        ];

    /// <summary>Runs the slow checks of <c>doctor</c>, which read all policies and the newest backups.</summary>
    /// <remarks>The servers also read those backups on their own.</remarks>
    public static async Task<Finding[]> RunSlowAsync(Layout layout, DeploymentStatus status, DateTimeOffset now, CancellationToken cancel)
    {
        var kmsReport = status.AreServersSilent ? null : await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { ChecksPolicies = true }, cancel);
        var hasUnstoredBackups = status.Backups.SelectMany(backups => backups.Problems).Any(problem => problem.Kind == BackupProblemKind.NotStored);
        var isOwnMemberRunning = status.Machines?.Observed.Any(observed => observed.IsOwn && observed.IsMemberRunning) == true;
        var usesEtcd = status.Machines is not null || status.Etcd is not [];
        return
        [
            .. hasUnstoredBackups ? [] : await StoredBackupCheck.RunAsync(layout, cancel),
            .. UnexpiringBackups.Find(layout, now),
            .. RunCheck(() => PolicyChecks.Find(layout, kmsReport)),
            .. RunCheck(() => PolicyChecks.FindInBackups(layout)),
            .. RunCheck(() => status.IsDevelopment ? [] : KmsSeeding.FindSeededKeys(layout, kmsReport)),
            .. RunCheck(() => ServerPart.FindOmitted(layout)),
            .. RunCheck(() => status.AreServersSilent ? [] : ServersUser.Check(layout)),
            .. RunCheck(() => LaunchedEtcd.Check(layout, isOwnMemberRunning)),
            .. usesEtcd ? CheckEtcdVersion(layout, await EtcdVersion.FindAsync(cancel)) : [],
            .. await CheckDistanceAsync(status, cancel),
        ];
    }

    public static Finding[] FindLostFiles(Layout layout, DeploymentStatus status) => RunCheck(() => NeededFiles.Check(layout, status));

    public static bool IsUnreadable(Exception failed) => failed is RefusalException or IdentityException or IOException or UnauthorizedAccessException;

    private static IEnumerable<HsmId> ListServingOrSealed(DeploymentStatus status) =>
        status.Hsms.Where(hsm => hsm.IsServing || hsm.State == HsmRunState.Sealed).Select(hsm => hsm.Id);

    private static Finding[] RunCheck(Func<IEnumerable<Finding>> check)
    {
        try
        {
            return [.. check()];
        }
        catch (Exception failed) when (IsUnreadable(failed))
        {
            var remedy = (failed as RefusalException)?.Remedy ?? "Put back a good copy of the file, or correct its permissions.";
            return [new(FindingKind.CheckFailed, "files", $"a check could not run: {failed.Message}", remedy) { Origin = failed.Message }];
        }
    }

    private static async Task<Finding[]> CheckDistanceAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var others = status.Machines?.Observed.Where(observed => !observed.IsOwn).Select(observed => observed.Machine);
        return await RoundTrip.DescribeAsync(others ?? [], cancel) switch
        {
            null => [],
            (var text, IsTooFar: false) => [Finding.Passed(text)],
            (var text, IsTooFar: true) => [new Finding(FindingKind.HostAdvice, "distance", text, RoundTrip.WhenTooFar)],
        };
    }

    /// <summary>Checks the installed version of etcd, which is null if it is unknown.</summary>
    internal static Finding[] CheckEtcdVersion(Layout layout, Version? version)
    {
        if (version is not null && !EtcdVersion.IsSafe(version))
        {
            return [new(FindingKind.EtcdUnsafe, "etcd", $"this machine has etcd {version}, which can lose writes in a crash", EtcdVersion.Remedy)];
        }

        return RunCheck(() =>
        {
            var machines = MachineList.Find(layout);
            var upgradeFinding = machines is null ? null : new MemberUpgrade(machines.Files, machines.Member.Store).Check(version);
            return upgradeFinding is null ? [] : [upgradeFinding];
        });
    }

    private static IEnumerable<Finding> FindReplacedKeysInUse(Layout layout, TimeProvider time) =>
        from use in new ReplacedKeys(layout, time).ListUsedSince(time.GetUtcNow() - RecentUse)
        select new Finding(
            FindingKind.ReplacedKeyInUse,
            use.User,
            $"a program has used the replaced access key {use.Key} of {use.User} at {use.Used:u}, and will fail when the overlap ends"
        );

    private static IEnumerable<Finding> FindOpenJobs(Layout layout, DeploymentStatus status)
    {
        bool IsServed(DeployedCluster cluster) => status.Hsms.Any(hsm => hsm.Cluster == cluster.Cluster && hsm.IsServing);
        return DeploymentFile.Read(layout).Clusters.Where(IsServed).SelectMany(cluster => JobView.Find(layout, cluster));
    }

    private static IEnumerable<Finding> FindInterrupted(Layout layout) =>
        from entry in new Journal(layout).Read()
        where entry.IsInterrupted
        let moveFindings = ProcedureRules.CheckBegunMove(layout, entry)
        let unfinished = ProcedureRules.DescribeUnfinished(entry.Command, entry.Step, entry.CommandToContinue(layout))
        from finding in moveFindings.Append(unfinished)
        select finding;

    private static IEnumerable<Finding> FindOldData(Layout layout) =>
        from folder in OldDataFolders.List(layout)
        select new Finding(FindingKind.OldDataKept, folder, $"{folder} has replaced records, with any keys that were deleted since");

    private static IEnumerable<Finding> FindLeftovers(Layout layout)
    {
        if (InstalledPrograms.FindBrokenLinkTarget(layout) is { } program)
        {
            yield return new(
                FindingKind.ProgramMissing,
                layout.Programs,
                $"{layout.Programs} points to {program}, which no longer exists",
                OwnCommand.In(layout, "up")
            );
        }

        if (TrialHsm.IsLeftBehind(layout))
        {
            yield return new(
                FindingKind.SecretLeft,
                layout.BackupTest.Root,
                $"an interrupted backup test has left {layout.BackupTest.Root}, which can contain a backup, its root key and the secrets of its KMS server",
                "Delete the folder, or repeat `strongroom backup verify`."
            );
        }

        if (RepositoryRestore.FindLeftRootKey(layout) is { } file)
        {
            yield return new(
                FindingKind.SecretLeft,
                file,
                $"{file} is a backup's root key in plaintext",
                "If no restore is running, repeat the interrupted one, or delete the file."
            );
        }
    }
}
