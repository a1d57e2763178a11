using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.AdminCli.Tests.Servers;

/// <summary>A certificate for options that only read a CA's file.</summary>
internal static class SmallCa
{
    public static string Pem { get; } = Create();

    private static string Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var start = DateTimeOffset.UnixEpoch;
        using var certificate = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256).CreateSelfSigned(start, start.AddDays(1));
        return certificate.ExportCertificatePem();
    }
}
