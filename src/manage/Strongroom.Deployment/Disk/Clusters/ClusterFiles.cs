using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The certificate files of a cluster. They have the same names as in CloudHSM, but with "Owner" instead of "Aws".</summary>
public static class ClusterFiles
{
    private const string CustomerHsmCertificate = "CustomerHsmCertificate.crt";

    /// <summary>Writes a file for each certificate that exists. Returns the paths.</summary>
    public static string[] Write(string folder, string cluster, GetCertificatesReply certificates)
    {
        Directory.CreateDirectory(folder);
        (string Path, string Pem)[] files =
        [
            (PathOf(folder, cluster, "ClusterCsr.csr"), certificates.ClusterCsr),
            (PathOf(folder, cluster, "HsmCertificate.crt"), certificates.HsmCertificate),
            (PathOf(folder, cluster, "OwnerHardwareCertificate.crt"), certificates.OwnerHardwareCertificate),
            (PathOf(folder, cluster, "ManufacturerHardwareCertificate.crt"), certificates.ManufacturerHardwareCertificate),
            (PathOf(folder, cluster, CustomerHsmCertificate), certificates.ClusterCertificate),
        ];
        var existing = files.Where(file => file.Pem.Length > 0).ToArray();
        foreach (var (path, pem) in existing)
        {
            PrivateFile.Write(path, pem.EndsWith('\n') ? pem : pem + "\n", PrivateFile.Everyone);
        }

        return [.. existing.Select(file => file.Path)];
    }

    public static string ReadCustomerHsmCertificate(string folder, string cluster) => File.ReadAllText(PathOf(folder, cluster, CustomerHsmCertificate));

    private static string PathOf(string folder, string cluster, string name) => Path.Combine(folder, $"{cluster}_{name}");
}
