using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The steps of an upgrade that a program can check, for <c>strongroom upgrade --check</c>. Each release adds its own.</summary>
public static class UpgradeCheck
{
    private const string Steps = "docs/reference/upgrade-steps.md";
    private const string AnyVersion = "1000.0.0";

    // An HSM of 0.11.0 keeps a client's version in no report, metric or log.
    private const string OldClients = "Clients before 0.10.0 will be refused. This check has seen no client, because the HSMs don't record their versions.";

    // Each step applies to deployments below a version. It returns null if it does not concern this one.
    private static readonly (string Below, Func<UpgradeFacts, string?> Find)[] Table =
    [
        ("0.12.0", _ => "Many commands will refuse or fail where they only warned. Check your scripts against the breaking changes: CHANGELOG.md"),
        ("0.12.0", _ => $"{OldClients} Check each client's version, and upgrade those first: {Steps}"),
        (AnyVersion, facts =>
            StepIf(
                facts.NeedsPerson && !facts.Settings.Contains("restart-unsealed"),
                "The running HSMs can't hand their keys over. Run the upgrade on each machine, and have the passphrase or shares ready."
            )
        ),
    ];

    /// <summary>Prints which way of upgrading applies, its steps, and the way back.</summary>
    /// <exception cref="RefusalException">The cluster can't be upgraded while it serves, or not now.</exception>
    public static async Task RunAsync(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, CancellationToken cancel)
    {
        if (await new TooOldPrograms(layout).FindAsync(cancel) is [_, ..] tooOld)
        {
            progress.Warning($"{OldClients} New clients can't use this cluster yet, so upgrade the clients only after you have stopped it.");
            throw TooOldPrograms.UpgradeRefusal(tooOld);
        }

        var facts = await UpgradeFacts.ReadAsync(layout, cluster, cancel);
        var target = Version.Parse(InstalledPrograms.Version);
        if (facts.Newest > target)
        {
            throw new RefusalException(
                $"{cluster.Cluster} runs {facts.Newest}, which is newer than this version {target}.",
                "To go back, see docs/operate/upgrading.md."
            );
        }

        var steps = FindSteps(facts);
        Array.ForEach(steps, progress.Warning);
        progress.Line("Install the new version on each machine. Then run `strongroom upgrade` on one of them. The cluster serves meanwhile.");
        progress.Line($"A machine can go back to {facts.Oldest} without a restore: docs/operate/upgrading.md");

        // Refuses settings that this version's KMS would not start with.
        _ = new KmsFiles(layout).Read();
        if (facts.NonServingMembers is not "")
        {
            throw new RefusalException($"The upgrade would wait, because {facts.NonServingMembers} does not serve.", OwnCommand.In(layout, "status"));
        }

        if (facts.MissingVoters is not "")
        {
            throw new RefusalException($"The upgrade would wait, because {facts.MissingVoters} does not vote in etcd.", OwnCommand.In(layout, "status"));
        }

        var condition = steps is [] ? ", without further steps on this machine" : " after the steps above";
        progress.Done($"{cluster.Cluster} can be upgraded from {facts.Oldest} to {target}{condition}");
    }

    internal static string[] FindSteps(UpgradeFacts facts) =>
        [.. Table.Where(step => facts.Oldest < Version.Parse(step.Below)).Select(step => step.Find(facts)).OfType<string>()];

    private static string? StepIf(bool applies, string step) => applies ? step : null;
}
