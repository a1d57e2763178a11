using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Trail;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>The certificates with which readers verify the signatures in a trail.</summary>
/// <param name="hsms">This machine's HSMs that sign the log.</param>
internal sealed class TrailCertificates(Layout layout, HsmRecord[] hsms)
{
    public void AddTo(string folder, HsmRecord hsm)
    {
        var copy = Path.Combine(folder, $"{hsm.Hsm}.crt");
        if (!File.Exists(copy))
        {
            PrivateFile.Write(copy, File.ReadAllText(CertificateFileOf(hsm)));
        }

        var rootCopy = CeremonyRoots.RootCertificateFile(folder, RootKind.Owner);
        if (!File.Exists(rootCopy) && FindRoot() is { } root)
        {
            PrivateFile.Write(rootCopy, root);
        }
    }

    /// <summary>Returns the certificates of this machine's HSMs, and the owner's root if it is known.</summary>
    public X509Certificate2Collection ReadTrusted()
    {
        var trusted = new X509Certificate2Collection();
        var hsmCertificates = DeploymentFile.Read(layout).Hsms.Select(CertificateFileOf);
        var ownerRoot = CeremonyRoots.RootCertificateFile(layout.Ceremony, RootKind.Owner);
        foreach (var file in hsmCertificates.Append(ownerRoot).Where(File.Exists))
        {
            trusted.ImportFromPemFile(file);
        }

        trusted.ImportFromPem(FindRoot());
        return trusted;
    }

    // Returns the owner's root certificate in PEM, or null. On a machine that joined later, only the copies of
    // other machines' logs contain it. The servers can write to the logs, so ReadRootIfIssuer verifies it.
    private string? FindRoot()
    {
        var folders = new TrailFolders(layout);
        string[] logs = hsms is [] ? [] : [folders.LocalLog, .. IfPresent.ListFolders(folders.Copies)];
        string[] places = [.. hsms.Select(hsm => layout.Hsm(hsm.Id)), layout.Ceremony, layout.Customer, .. logs];
        return places.Select(folder => ReadRootIfIssuer(CeremonyRoots.RootCertificateFile(folder, RootKind.Owner))).FirstOrDefault(root => root is not null);
    }

    // Returns the root in PEM if it has issued an HSM's certificate, or if there is no HSM. Otherwise null.
    private string? ReadRootIfIssuer(string file)
    {
        try
        {
            using var root = X509Certificate2.CreateFromPem(SavedText.ReadPemFile(file));
            var isAccepted = hsms is [] || hsms.Any(hsm => IsIssuer(root, CertificateFileOf(hsm)));
            return isAccepted ? root.ExportCertificatePem() + "\n" : null;
        }
        catch (Exception unusable) when (unusable is IOException or CryptographicException)
        {
            return null;
        }
    }

    private static bool IsIssuer(X509Certificate2 root, string file)
    {
        using var certificate = File.Exists(file) ? X509Certificate2.CreateFromPem(File.ReadAllText(file)) : null;
        return certificate is not null && root.Subject != certificate.Subject && new TrailTrust([root]).Accepts(certificate);
    }

    private string CertificateFileOf(HsmRecord hsm) => Path.Combine(layout.Hsm(hsm.Id), "owner-hardware.crt");
}
