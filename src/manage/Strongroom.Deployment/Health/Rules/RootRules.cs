using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for roots of trust: would each HSM start again, and does its root protect it?</summary>
internal static class RootRules
{
    public static IEnumerable<Finding> Find(HealthFacts facts)
    {
        IEnumerable<Finding> CheckHsm(HsmStatus hsm) => [.. CheckStart(hsm, facts), .. CheckRoot(hsm, facts), .. CheckTpm(hsm, facts)];
        return [.. facts.Status.Hsms.SelectMany(CheckHsm), .. CheckShareSets(facts)];
    }

    private static IEnumerable<Finding> CheckStart(HsmStatus hsm, HealthFacts facts)
    {
        if (facts.Trials.GetValueOrDefault(hsm.Hsm) is { ExternalKey: { } key, ExternalKeyFault: var fault })
        {
            yield return fault is null
                ? Finding.Passed($"the key {key} unseals {hsm.Hsm}")
                : new(
                    FindingKind.ExternalKeyFailing,
                    hsm.Hsm,
                    $"{hsm.Hsm} may need its recovery shares at its next start: {fault}",
                    ExternalKeyTrial.HowToRepair(facts.Layout, hsm)
                );
        }

        if (facts.Status.Processes?.GetValueOrDefault(hsm.Hsm)?.PassphraseFault is { } cause)
        {
            yield return new(FindingKind.StoredPassphraseFailing, hsm.Hsm, $"the service can't unseal {hsm.Hsm} with its credential: {cause.TrimEnd('.')}");
        }

        if (hsm.State != HsmRunState.Sealed && hsm.Report.IsTpmUnused == true)
        {
            yield return new(
                FindingKind.TpmUnused,
                hsm.Hsm,
                $"{hsm.Hsm} runs without its TPM, so its next start may need the recovery shares",
                $"If you trust the present state of this machine, seal the key to it again:\n{NextCommand.ToSealAgain(facts.Status.Directory, hsm)}"
            );
        }
    }

    private static IEnumerable<Finding> CheckRoot(HsmStatus hsm, HealthFacts facts)
    {
        if (hsm.Report.FormerRootOpensStore)
        {
            yield return new(
                FindingKind.OldRootStillOpens,
                hsm.Hsm,
                $"{hsm.Hsm} has not replaced the cluster key yet, so its earlier root of trust still opens new records"
            );
        }

        if (hsm.RootOfTrust != RootsOfTrust.InFile)
        {
            if (facts.Roots.GetValueOrDefault(hsm.Hsm)?.KeyCopy is { } copy)
            {
                yield return new(
                    FindingKind.SecretLeft,
                    copy,
                    $"{copy} opens the earlier backups of {hsm.Hsm} without a passphrase or shares",
                    "Move it to another medium. Destroy it when those backups are deleted."
                );
            }
        }
        else if (facts.Status.Hsms.Any(other => other.Cluster == hsm.Cluster && other.RootOfTrust != RootsOfTrust.InFile))
        {
            yield return new(
                FindingKind.WeakRoot,
                hsm.Hsm,
                $"{hsm.Hsm}: its root of trust is weaker than that of the cluster's other HSMs. Anyone who copies its directory has the cluster's keys",
                facts.CommandToSetRoot(hsm, RootsOfTrust.Passphrase)
            );
        }
        else
        {
            yield return new(FindingKind.RootInFile, hsm.Hsm, $"{hsm.Hsm}: development root of trust (file): anyone who copies its directory has its keys");
        }
    }

    private static IEnumerable<Finding> CheckTpm(HsmStatus hsm, HealthFacts facts)
    {
        var root = facts.Roots.GetValueOrDefault(hsm.Hsm) ?? new();

        // Pcrs maps each PCR to whether the machine measures anything into it.
        var unmeasuredPcrs = root.Pcrs?.Where(pcr => !pcr.Value).Select(pcr => pcr.Key).ToArray();
        if (root.Pcrs is { Count: 0 })
        {
            yield return Weak(
                "is bound to no PCR, so any system that boots on this machine can get its secret from the TPM",
                facts.CommandToSetRoot(hsm, "--pcrs", "7")
            );
        }
        else if (unmeasuredPcrs is [_, ..])
        {
            yield return Weak(
                $"is bound to PCR {string.Join(", ", unmeasuredPcrs)}, into which this machine measures nothing",
                $"Choose other PCRs (docs/operate/roots-of-trust.md): {facts.CommandToSetRoot(hsm, "--pcrs", "LIST")}"
            );
        }

        if (root.HasTpmLeftovers)
        {
            yield return Weak(
                "has not removed an earlier secret from the TPM, so an earlier copy of its disk may still start",
                $"The next start tries again, and logs the cause if it fails:\n{facts.CommandToRestart(hsm)}"
            );
        }

        Finding Weak(string text, string step) => new(FindingKind.WeakRoot, hsm.Hsm, $"{hsm.Hsm} {text}", step);
    }

    // Warns about each cluster whose HSMs are opened by different sets of recovery shares.
    private static IEnumerable<Finding> CheckShareSets(HealthFacts facts)
    {
        (string Hsm, string? Cluster, string? Set)[] allHsms =
        [
            .. facts.Status.Hsms.Select(hsm => (hsm.Hsm, hsm.Cluster, facts.Roots.GetValueOrDefault(hsm.Hsm)?.ShareSet)),
            .. facts.Status.Elsewhere.Select(hsm => ($"{hsm.Hsm} at {hsm.Address}", hsm.Probe?.Cluster, hsm.Probe?.ShareSet)),
        ];
        return from cluster in allHsms.Where(hsm => hsm.Set is { Length: > 0 }).GroupBy(hsm => hsm.Cluster!)
            let sets = cluster.GroupBy(hsm => hsm.Set, hsm => hsm.Hsm).Select(set => $"Set {set.Key} opens {string.Join(", ", set)}").ToArray()
            where sets.Length > 1
            select new Finding(
                FindingKind.ShareSetsDiffer,
                cluster.Key,
                $"the HSMs of {cluster.Key} have different sets of shares, and each backup needs the set of its HSM. {string.Join(". ", sets)}"
            );
    }
}
