using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>A new HSM's two hardware certificates, and those of the roots that have signed them. All are in PEM.</summary>
public sealed record HsmCertificates(string Owner, string Manufacturer, string OwnerRoot, string ManufacturerRoot)
{
    /// <summary>The four certificates, one after the other.</summary>
    public string Text => string.Concat(new[] { Owner, Manufacturer, OwnerRoot, ManufacturerRoot }.Select(pem => pem.Trim() + "\n"));

    /// <param name="request">The HSM's certificate signing request.</param>
    /// <param name="passphrase">The passphrase of the roots' keys; empty if they are not encrypted.</param>
    public static HsmCertificates Issue(CeremonyRoots roots, string request, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        var issued = roots.Certify(request, passphrase, now);
        return new(issued.Owner, issued.Manufacturer, roots.Certificate(RootKind.Owner), roots.Certificate(RootKind.Manufacturer));
    }

    /// <summary>Whether these roots have also certified a member. The member checks that again when it admits the HSM.</summary>
    internal bool HaveRootsOf(GetCertificatesReply member) =>
        IsIssuer(OwnerRoot, member.OwnerHardwareCertificate) && IsIssuer(ManufacturerRoot, member.ManufacturerHardwareCertificate);

    /// <summary>The reverse of <see cref="Text"/>.</summary>
    public static HsmCertificates Parse(string text)
    {
        var pems = new List<string>();
        for (var rest = text; PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            pems.Add(rest[fields.Location] + "\n");
        }

        if (pems is not [var owner, var manufacturer, var ownerRoot, var manufacturerRoot])
        {
            throw new RefusalException(
                "The request lacks the HSM's certificates.",
                "Let the admin who has the identity CAs approve it again, with --ceremony."
            );
        }

        return new(owner, manufacturer, ownerRoot, manufacturerRoot);
    }

    internal static bool IsIssuer(string rootPem, string issuedPem)
    {
        using X509Certificate2 root = X509Certificate2.CreateFromPem(rootPem);
        using X509Certificate2 issued = X509Certificate2.CreateFromPem(issuedPem);
        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { root },
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
            },
        };
        return chain.Build(issued);
    }
}
