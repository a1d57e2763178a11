using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Findings;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Health;

/// <summary>Checks the files that a part reads only when it starts. A part that does not serve names such a file itself.</summary>
internal static class NeededFiles
{
    private static readonly string[] RootFiles = ["root.json", "root.key", "root.sealed"];
    private static readonly string[] HsmFiles =
    [
        "hsm.json",
        "hsm.crt",
        "identity-key.sealed",
        "cluster.crt",
        "cluster.sealed",
        "cluster-key.sealed",
        "cluster-tls-key.sealed",
    ];

    public static IEnumerable<Finding> Check(Layout layout, DeploymentStatus status) =>
        status.IsDevelopment
            ? []
            :
            [
                .. ListNeeded(layout, status).Where(file => new FileInfo(file) is not { Exists: true, Length: > 0 }).Select(Missing),
                .. OfMachineKey(layout),
                .. OfEndpointAddress(layout, status),
            ];

    private static Finding Missing(string file) => new(FindingKind.KeyFileMissing, file, $"{file} is missing or empty, so the next start will fail");

    private static IEnumerable<string> ListNeeded(Layout layout, DeploymentStatus status)
    {
        foreach (var folder in status.Hsms.Where(hsm => hsm.IsServing).Select(hsm => layout.Hsm(hsm.Id)).Where(Directory.Exists))
        {
            yield return RootFiles.Select(name => Path.Combine(folder, name)).FirstOrDefault(File.Exists, Path.Combine(folder, "root.*"));
            foreach (var name in HsmFiles)
            {
                yield return Path.Combine(folder, name);
            }
        }

        var (kms, endpoint) = (new KmsFiles(layout), new EndpointFiles(layout));
        if (status.Kms is { IsServing: true })
        {
            yield return kms.RootFile;
            yield return kms.IdentityFile;
        }

        if (status.Endpoint is { IsServing: true } && endpoint.Read() is { PlainHttp: false })
        {
            yield return endpoint.Key;
            yield return endpoint.Certificate;
            yield return Path.Combine(endpoint.Folder, "root.key");
        }
    }

    // Without its key, this machine can't ask any member of etcd. They would all seem silent.
    private static Finding[] OfMachineKey(Layout layout)
    {
        if (MachineList.Find(layout)?.Files is not { } files)
        {
            return [];
        }

        try
        {
            using var pair = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
            return [];
        }
        catch (Exception unusable) when (unusable is CryptographicException or ArgumentException or IOException)
        {
            return [new(FindingKind.MachineKeyDamaged, files.Key, $"{files.Key} is missing or damaged, or does not belong to its certificate")];
        }
    }

    private static Finding[] OfEndpointAddress(Layout layout, DeploymentStatus status)
    {
        var files = new EndpointFiles(layout);
        if (status.Endpoint is not { IsServing: true } || files.Read() is not { PlainHttp: false, AwaitsCertificate: false } endpoint)
        {
            return [];
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(files.Certificate));
            var isAny = endpoint.Listens.Address.Equals(IPAddress.Any) || endpoint.Listens.Address.Equals(IPAddress.IPv6Any);
            return isAny || certificate.MatchesHostname(endpoint.Address)
                ? []
                :
                [
                    new(
                        FindingKind.CertificateLacksAddress,
                        "endpoint",
                        $"{files.Certificate} lacks the address {endpoint.Address}, so clients refuse {endpoint.Url}"
                    ),
                ];
        }
        catch (Exception unread) when (unread is CryptographicException or IOException)
        {
            return []; // CertificateRules names the file.
        }
    }
}
