using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The certificate files of a cluster. They have the same names as in CloudHSM, but with "Owner" instead of "Aws".</summary>
public static class ClusterFiles
{
    public static string Csr(string folder, string cluster) => Path.Combine(folder, $"{cluster}_ClusterCsr.csr");

    public static string HsmCertificate(string folder, string cluster) => Path.Combine(folder, $"{cluster}_HsmCertificate.crt");

    public static string OwnerHardwareCertificate(string folder, string cluster) => Path.Combine(folder, $"{cluster}_OwnerHardwareCertificate.crt");

    public static string ManufacturerHardwareCertificate(string folder, string cluster) =>
        Path.Combine(folder, $"{cluster}_ManufacturerHardwareCertificate.crt");

    public static string CustomerHsmCertificate(string folder, string cluster) => Path.Combine(folder, $"{cluster}_CustomerHsmCertificate.crt");

    /// <summary>Writes a file for each certificate that exists. Returns the paths.</summary>
    public static string[] Write(string folder, string cluster, GetCertificatesReply certificates)
    {
        Directory.CreateDirectory(folder);
        (string Path, string Pem)[] files =
        [
            (Csr(folder, cluster), certificates.ClusterCsr),
            (HsmCertificate(folder, cluster), certificates.HsmCertificate),
            (OwnerHardwareCertificate(folder, cluster), certificates.OwnerHardwareCertificate),
            (ManufacturerHardwareCertificate(folder, cluster), certificates.ManufacturerHardwareCertificate),
            (CustomerHsmCertificate(folder, cluster), certificates.ClusterCertificate),
        ];
        var existing = files.Where(file => file.Pem.Length > 0).ToArray();
        foreach (var (path, pem) in existing)
        {
            PrivateFile.Write(path, pem.EndsWith('\n') ? pem : pem + "\n", PrivateFile.Everyone);
        }

        return [.. existing.Select(file => file.Path)];
    }

    public static string ReadCustomerHsmCertificate(string folder, string cluster) => File.ReadAllText(CustomerHsmCertificate(folder, cluster));
}
