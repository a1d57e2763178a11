using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Decides which deployments take seeds, and names the keys that came from them.</summary>
public static class KmsSeeding
{
    /// <summary>Returns the cluster of the KMS. Refuses if it is not for tests.</summary>
    public static DeployedCluster RequireTestCluster(Layout layout)
    {
        var kms = new KmsFiles(layout).Require();
        if (!IsForTests(layout, kms))
        {
            throw new RefusalException(
                $"{kms.Cluster} is not for tests, because it has no HSM here whose root of trust is a file. Anyone who reads a seed file has its keys.",
                "Import key material by aws kms import-key-material."
            );
        }

        return new ClusterControl(layout).Find(kms.Cluster);
    }

    /// <summary>Records the labels of seeded HSM keys in a file, because only a key's owner can see it in the HSM.
    /// Call this before the keys are created. Does nothing in development mode.</summary>
    public static void RecordSeededHsmKeys(Layout layout, IEnumerable<string> labels)
    {
        var added = labels.Select(Printable.Text).ToArray();
        if (added is not [] && !DevelopmentMode.IsOn(layout))
        {
            SeededKeysFile.Add(layout, added);
        }
    }

    /// <param name="report">The KMS's answer to a check of its policies. Null if it does not run.</param>
    internal static IEnumerable<Finding> FindSeededKeys(Layout layout, MaintenanceReport? report)
    {
        var kind = FindingKind.SeededKey;
        foreach (var arn in report?.SeededKeys ?? [])
        {
            yield return new(kind, arn, $"{arn} comes from a seed file, so its material is not secret");
        }

        foreach (var label in SeededKeysFile.Read(layout))
        {
            var text = $"the HSM key {label} comes from a seed file, so its material is not secret";
            yield return new(kind, label, text, $"{kind.Step} Then remove its line from {SeededKeysFile.PathIn(layout)}.");
        }

        if (new KmsFiles(layout).FindSeedCopy() is { } file)
        {
            var text = $"an earlier release has seeded the keys in {file}, which has their material in plaintext";
            yield return new(kind, file, text, $"{kind.Step} Then delete the file.");
        }
    }

    internal static bool IsForTests(Layout layout, KmsRecord kms)
    {
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(kms.Cluster);
        return clusters.Hsms(cluster) is not [] && clusters.RootOfTrust(cluster) == "file";
    }
}
