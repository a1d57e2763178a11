using System.Net;
using System.Security.Cryptography;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Checks the files that a part reads only when it starts. A part that does not serve names such a file itself.</summary>
internal static class NeededFiles
{
    public static IEnumerable<Finding> Check(Layout layout, DeploymentStatus status)
    {
        if (status.IsDevelopment)
        {
            return [];
        }

        return
        [
            .. CheckHsms(layout, status),
            .. CheckServers(layout, status),
            .. CheckMachineKey(layout),
            .. CheckEtcdLog(layout, status),
            .. CheckEndpointAddress(layout, status),
        ];
    }

    private static Finding LostFile(string file) => new(FindingKind.KeyFileMissing, file, $"{file} is missing or damaged, so the next start may fail");

    private static IEnumerable<Finding> CheckHsms(Layout layout, DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms.Where(hsm => hsm.IsServing && new HsmClusterFiles(layout, hsm.Id).HasFolder))
        {
            foreach (var name in hsm.Report.LostFiles.Distinct().Order(StringComparer.Ordinal))
            {
                yield return LostFile(Path.Combine(layout.Hsm(hsm.Id), name));
            }

            if (HsmSettings.ReadAddress(layout, hsm.Id) is null)
            {
                yield return LostFile(layout.HsmSettings(hsm.Id));
            }
        }
    }

    private static List<Finding> CheckServers(Layout layout, DeploymentStatus status)
    {
        var kms = new KmsFiles(layout);
        var endpoint = new EndpointFiles(layout);
        var findings = new List<Finding>();
        if (status.Kms is { IsServing: true, Cluster: var cluster })
        {
            CheckOpens(kms.Folder, () => kms.CheckCanStart(cluster));
        }

        if (status.Endpoint is { IsServing: true })
        {
            CheckOpens(endpoint.Folder, () => new DeploymentRecords(endpoint.Folder).Read());
            if (endpoint.Read() is { PlainHttp: false })
            {
                CheckOpens(endpoint.Key, () => new EndpointCertificateFiles(endpoint).LoadWithKey().Dispose());
            }
        }

        return findings;

        // Tries twice, because the first attempt can collide with a write of the running server.
        void CheckOpens(string path, Action open)
        {
            if (FindFault(open) is not null && FindFault(open) is { } cause)
            {
                findings.Add(new(FindingKind.KeyFileMissing, path, $"the next start could not use {path}: {cause.TrimEnd('.')}"));
            }
        }
    }

    // Returns the message of the error that `open` throws, or null if it succeeds.
    private static string? FindFault(Action open)
    {
        try
        {
            open();
            return null;
        }
        catch (Exception unusable) when (FileChecks.IsUnreadable(unusable) || unusable is StoreException or CryptographicException or ArgumentException)
        {
            return unusable.Message;
        }
    }

    // Reports that the local etcd member has lost its log. This matters only in a cluster of one or two machines.
    // In a larger cluster, the member copies the store from the others.
    private static Finding[] CheckEtcdLog(Layout layout, DeploymentStatus status)
    {
        var list = MachineList.Find(layout);
        if (list is not { Known.Length: < 3, Member: { Peers: not null, Transfer: null } })
        {
            return [];
        }

        if (!status.IsServing || list.Files.CanStart(list.Member.Store))
        {
            return [];
        }

        var folder = list.Files.DataFolderOf(list.Member.Store);
        var remedy = $"Don't restart this machine. Make a backup now, and restore it into another --dir:\n{OwnCommand.In(layout, "backup create")}";
        return [new(FindingKind.KeyFileMissing, folder, $"{folder} has lost etcd's log, so the next start will fail", remedy)];
    }

    // Without its key, this machine can't ask any member of etcd. They would all seem silent.
    private static Finding[] CheckMachineKey(Layout layout)
    {
        if (MachineList.Find(layout)?.Files is not { } files)
        {
            return [];
        }

        try
        {
            using var pair = files.LoadIdentity();
            return [];
        }
        catch (Exception unusable) when (unusable is CryptographicException or ArgumentException or IOException)
        {
            return [new(FindingKind.MachineKeyDamaged, files.Key, $"{files.Key} or {files.Certificate} is missing or damaged")];
        }
    }

    private static Finding[] CheckEndpointAddress(Layout layout, DeploymentStatus status)
    {
        var files = new EndpointFiles(layout);
        if (status.Endpoint is not { IsServing: true } || files.Read() is not { PlainHttp: false, AwaitsCertificate: false } endpoint)
        {
            return [];
        }

        try
        {
            using var certificate = new EndpointCertificateFiles(files).Load();
            var isOnAllAddresses = endpoint.Listens.Address.Equals(IPAddress.Any) || endpoint.Listens.Address.Equals(IPAddress.IPv6Any);
            if (isOnAllAddresses || certificate.MatchesHostname(endpoint.Address))
            {
                return [];
            }

            var text = $"{files.Certificate} lacks the address {endpoint.Address}, so clients refuse {endpoint.Url}";
            return [new(FindingKind.CertificateLacksAddress, "endpoint", text)];
        }
        catch (Exception unread) when (unread is CryptographicException or IOException)
        {
            return []; // CertificateRules names the file.
        }
    }
}
