using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The steps of an upgrade that a program can check, for <c>strongroom upgrade --check</c>. Each release adds its own.</summary>
public static class UpgradeCheck
{
    private const string Steps = "docs/reference/upgrade-steps.md";
    private const string AnyVersion = "1000.0.0";

    // Each step applies to deployments below a version. It returns null if it does not concern this one.
    private static readonly (string Below, Func<UpgradeFacts, string?> Find)[] Table =
    [
        ("0.12.0", _ => "Many commands will refuse or fail where they only warned. Check your scripts against the breaking changes: CHANGELOG.md"),
        ("0.11.0", facts => facts.UnusedCredential is { } file ? $"The service will read its passphrase from {file}. If it must not, delete that file." : null),
        ("0.11.0", facts =>
            StepIfAny(facts.FragileDropIns, files =>
                $"With {files}, the service fails if systemd can't decrypt the passphrase. Delete that, and store the passphrase again: docs/start/installing.md"
            )
        ),
        ("0.11.0", facts =>
            StepIfAny(facts.CopiedUnits, files =>
                $"You have copied {files}. Copy the new units again, together with run-strongroom.secrets.mount. Then delete your drop-in for the passphrase."
            )
        ),
        (AnyVersion, facts =>
            StepIf(
                facts.NeedsPerson && !facts.Settings.Contains("restart-unsealed"),
                "The running HSMs can't hand their keys over. Run the upgrade on each machine, and have the passphrase or shares ready."
            )
        ),
        ("0.11.0", facts =>
            StepIfAny(facts.PoliciesTestingTags, names =>
                $"The tags of a new KMS key will no longer count as aws:ResourceTag. Check whether the policies of {names} rely on that: {Steps}"
            )
        ),
        ("0.10.0", facts =>
            StepIfAny(facts.HsmsWithoutLogSpace, hsms =>
                $"The disk of {hsms} has no room for the whole audit log, and a full disk will stop the use of keys. Free some space, or lower capacityMiB."
            )
        ),
        ("0.10.0", facts =>
            StepIfAny(facts.SyslogReceivers, names => $"Records for syslog will be cut to 7,680 bytes. If {names} needs complete records, change it to OTLP.")
        ),
        ("0.10.0", facts =>
            StepIf(
                facts.Settings.Contains("wrap-with-trusted"),
                $"wrap-with-trusted will refuse AES-GCM, some uses of rsa-oaep, and exports without a quorum value. Check your programs: {Steps}"
            )
        ),
        ("0.10.0", facts =>
            StepIf(
                facts.Settings.Contains("require-fips-provider"),
                "Run `strongroom fips enable` on each machine that has a KMS server but no HSM. Otherwise that server stops."
            )
        ),
        ("0.10.0", facts => StepIf(facts.IsInFipsMode, "FIPS mode will refuse to derive triple DES keys. Check that no program does that.")),
        ("0.10.0", facts =>
            StepIf(
                facts.HasRepository,
                "The backup repository will also keep the logs. Give it space for them, and protect it against deletion: docs/reference/log-retention.md"
            )
        ),
        ("0.8.0", facts =>
            StepIfAny(facts.SetAsideObjects, paths => $"These KMIP objects are set aside: {paths}. Restore or discard them first: docs/operate/repair.md")
        ),
        ("0.10.0", facts => $"Only a person can check the other steps for the versions above {facts.Oldest}: {Steps}"),
    ];

    /// <summary>Prints the steps that apply, and whether the deployment can go back afterwards.</summary>
    /// <exception cref="RefusalException">The upgrade can't run now.</exception>
    public static async Task RunAsync(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, CancellationToken cancel)
    {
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
        progress.Line(DescribeWayBack(facts.Oldest, target));

        // Refuses settings that earlier releases accepted, such as 0 for trail_gigabytes.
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

    internal static string DescribeWayBack(Version from, Version to)
    {
        if (from < new Version(0, 9, 0))
        {
            return $"You can go back to {from} only by restoring a backup, because {to} writes newer formats.";
        }

        return from < new Version(0, 11, 0)
            ? $"You can go back to {from} without a restore, until you use a feature that needs a new format: {Steps}"
            : $"You can go back to {from} without a restore.";
    }

    private static string? StepIf(bool applies, string step) => applies ? step : null;

    private static string? StepIfAny(string[] names, Func<string, string> step) => names is [] ? null : step(string.Join(", ", names));
}
