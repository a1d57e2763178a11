#pragma warning disable IDE0005 // The simulation imports some of these for all its files.
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Tests;

/// <summary>A customer's CA on P-256. Every connection checks this CA's signature, which is ten times faster than on the default curve.</summary>
internal static class QuickAuthority
{
    // It expires early, so that the simulation's stories see that.
    public static void Create(CustomerAuthority files)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Example CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddYears(1));
        PrivateFile.Write(files.KeyFile, key.ExportPkcs8PrivateKeyPem());
        PrivateFile.Write(files.CertificateFile, certificate.ExportCertificatePem());
    }
}
