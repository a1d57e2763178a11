using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Deployment.Servers.Trail.Remote;

namespace Strongroom.Evidence;

/// <summary>Answers <see cref="ReaderQuestions.CollectEvidence"/> for an auditor who has no access to DIR.</summary>
public sealed class EvidenceSender(Layout layout, HealthReader health, TimeProvider time)
{
    private const string Withheld =
        "The machines' health and the rules for accounts were not read, because the deployment has other clusters too. Run the command on a machine of the cluster.";

    // The answer also has the signed lines of these changes.
    private const int MaxChanges = ReaderQuestions.MaxAnswer / 2;

    // An answer is built in memory, so only one is built at a time.
    private static readonly SemaphoreSlim EvidenceLock = new(1);

    public async Task<JsonElement> CollectAsync(EvidenceQuery query, CancellationToken cancel)
    {
        await EvidenceLock.WaitAsync(cancel);
        var folder = Path.Combine(layout.Root, "evidence.unfinished");
        try
        {
            DeleteIfExists(folder);
            return JsonSerializer.SerializeToElement(await CollectAsync(query, folder, cancel), SentJson.Default.SentEvidence);
        }
        finally
        {
            try
            {
                DeleteIfExists(folder);
            }
            finally
            {
                EvidenceLock.Release();
            }
        }
    }

    private static void DeleteIfExists(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task<SentEvidence> CollectAsync(EvidenceQuery query, string folder, CancellationToken cancel)
    {
        Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);

        // Clusters can belong to different accounts. Only the KMS's cluster, or a sole one, sees the deployment.
        var clusters = DeploymentFile.Read(layout).Clusters;
        var seesDeployment = clusters.Length == 1 || query.Cluster == new KmsFiles(layout).Read()?.Cluster;
        List<string> gaps = seesDeployment ? [] : [Withheld];
        var collector = new MachineCollector(layout, query.Cluster, seesDeployment ? health : null, time) { MaxChanges = MaxChanges };
        var machine = await collector.CollectAsync(new(query.Since, query.Until), folder, cancel);
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).ToDictionary(path => Path.GetRelativePath(folder, path), File.ReadAllBytes);
        foreach (var test in StoredLog.OfBackupTests(layout, query.Cluster))
        {
            foreach (var path in test.ListFiles())
            {
                files[$"{SentEvidence.RestoreTests}/{test.Hsm}/{Path.GetFileName(path)}"] = await File.ReadAllBytesAsync(path, cancel);
            }
        }

        var certificates = await ReadCertificatesAsync(query.Cluster, gaps, cancel);
        return new(machine, query.WithRules ? ReadRules(query.Cluster, seesDeployment) : null, files, certificates, [.. gaps]);
    }

    private KeyRuleFile ReadRules(string cluster, bool withAccounts)
    {
        var all = KeyRuleFile.Read(layout);
        var clusterRules = all.Clusters.Where(rule => rule.Key == cluster || rule.Key == KeyRuleFile.Others).ToDictionary();
        return new(clusterRules, withAccounts ? all.Accounts : KeyRuleFile.None.Accounts);
    }

    private async Task<Dictionary<string, byte[]>> ReadCertificatesAsync(string cluster, List<string> gaps, CancellationToken cancel)
    {
        Dictionary<string, byte[]> certificates = [];
        foreach (var (hsm, download) in (await ArchivedAuditLogs.ListAsync(layout, cluster, cancel)).Certificates)
        {
            using var pem = new MemoryStream();
            try
            {
                await download(pem, cancel);
                certificates[hsm] = pem.ToArray();
            }
            catch (IOException failed)
            {
                gaps.Add($"The certificates of {hsm} in the backup repository can't be read: {failed.Message}");
            }
        }

        foreach (var log in StoredLog.OfRemovedHsms(layout, cluster))
        {
            certificates[log.Hsm.Value] = await File.ReadAllBytesAsync(Path.Combine(log.Folder, LogFiles.Certificates), cancel);
        }

        return certificates;
    }
}
