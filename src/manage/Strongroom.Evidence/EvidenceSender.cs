using System.Runtime.InteropServices;
using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Deployment.Servers.Trail.Remote;

namespace Strongroom.Evidence;

/// <summary>Answers <see cref="ControlRequests.CollectEvidence"/> for an auditor who has no access to DIR.</summary>
public sealed class EvidenceSender(Layout layout, HealthReader health, TimeProvider time)
{
    // An answer is built in memory, so only one is built at a time.
    private static readonly SemaphoreSlim Turn = new(1);

    public async Task<JsonElement> CollectAsync(EvidenceQuery query, CancellationToken cancel)
    {
        await Turn.WaitAsync(cancel);
        var folder = Path.Combine(layout.Root, "evidence.unfinished");
        try
        {
            Delete(folder);
            var answer = JsonSerializer.SerializeToElement(await CollectAsync(query, folder, cancel), SentJson.Default.SentEvidence);
            if (JsonMarshal.GetRawUtf8Value(answer).Length > RemoteControlPlane.MaxAnswer)
            {
                throw new RefusalException($"The period's changes have more than {RemoteControlPlane.MaxAnswer >> 20} MiB. Divide the period.");
            }

            return answer;
        }
        finally
        {
            try
            {
                Delete(folder);
            }
            finally
            {
                Turn.Release();
            }
        }
    }

    private static void Delete(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task<SentEvidence> CollectAsync(EvidenceQuery query, string folder, CancellationToken cancel)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        // Other clusters can belong to other accounts, which must not learn about the whole deployment.
        var isMain = query.Cluster == (new KmsFiles(layout).Read()?.Cluster ?? DeploymentFile.Read(layout).Clusters.FirstOrDefault()?.Cluster);
        var machine = await MachineEvidence.CollectAsync(layout, query.Cluster, new(query.Since, query.Until), isMain ? health : null, folder, time, cancel);
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).ToDictionary(path => Path.GetRelativePath(folder, path), File.ReadAllBytes);
        foreach (var test in StoredLog.OfBackupTests(layout, query.Cluster))
        {
            foreach (var path in test.ListFiles())
            {
                files[$"{SentEvidence.RestoreTests}/{test.Hsm}/{Path.GetFileName(path)}"] = await File.ReadAllBytesAsync(path, cancel);
            }
        }

        return new(machine, query.WithRules ? ReadRules(query.Cluster, isMain) : null, files, await ReadCertificatesAsync(query.Cluster, cancel));
    }

    private KeyRuleFile ReadRules(string cluster, bool isMain)
    {
        var all = KeyRuleFile.Read(layout);
        var own = all.Clusters.Where(rule => rule.Key == cluster || rule.Key == KeyRuleFile.Others).ToDictionary();
        return new(own, isMain ? all.Accounts : KeyRuleFile.None.Accounts);
    }

    private async Task<Dictionary<string, byte[]>> ReadCertificatesAsync(string cluster, CancellationToken cancel)
    {
        Dictionary<string, byte[]> certificates = [];
        foreach (var (hsm, download) in (await ArchivedAuditLogs.ListAsync(layout, cluster, cancel)).Certificates)
        {
            using var pem = new MemoryStream();
            await download(pem, cancel);
            certificates[hsm] = pem.ToArray();
        }

        foreach (var kept in StoredLog.OfRemovedHsms(layout, cluster))
        {
            certificates[kept.Hsm.Value] = await File.ReadAllBytesAsync(Path.Combine(kept.Folder, LogFiles.Certificates), cancel);
        }

        return certificates;
    }
}
