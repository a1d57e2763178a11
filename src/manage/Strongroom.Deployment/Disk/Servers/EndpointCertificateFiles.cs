using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Reads the endpoint's certificate for checks.</summary>
internal sealed class EndpointCertificateFiles(EndpointFiles files)
{
    /// <summary>Whether the operator has installed a certificate from another CA.</summary>
    public bool AreOperatorsOwn => File.Exists(files.InstalledAuthority);

    public X509Certificate2 Load() => X509Certificate2.CreateFromPem(File.ReadAllText(files.Certificate));

    public X509Certificate2 LoadWithKey() => X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
}
