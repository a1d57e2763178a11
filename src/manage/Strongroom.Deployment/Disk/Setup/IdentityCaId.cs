using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>
/// Identifies a pair of identity CAs by the key identifier of the owner's root, which a renewal keeps. It detects a wrong folder, and proves nothing.
/// Each method returns null if the id is unknown.
/// </summary>
public static class IdentityCaId
{
    public static string? OfFolder(string ceremony) =>
        ReadKeyId(CeremonyRoots.RootCertificateFile(ceremony, RootKind.Owner), extensions =>
            extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes
        );

    /// <summary>Returns the id of the CAs that have certified an HSM of this machine.</summary>
    public static string? OfHsm(Layout layout, string? hsm)
    {
        if (hsm is null || !ResourceName.IsValid(hsm, "hsm-"))
        {
            return null;
        }

        return ReadKeyId(Path.Combine(layout.Hsm(HsmId.Parse(hsm)), "owner-hardware.crt"), extensions =>
            extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier
        );
    }

    public static string? OfCluster(Layout layout, string? cluster)
    {
        var joinedHsm = Array.Find(DeploymentFile.Read(layout).Hsms, hsm => hsm.Cluster == cluster && layout.HasJoined(hsm.Id));
        return OfHsm(layout, joinedHsm?.Hsm);
    }

    /// <summary>Whether the id of the folder's CAs differs from the expected id. False if either is unknown.</summary>
    public static bool Differs(string ceremony, string? expected) => expected is not null && OfFolder(ceremony) is { } actual && actual != expected;

    /// <summary>Throws if the identity CAs in the ceremony folder are not the ones that the cluster expects.</summary>
    public static void Require(string ceremony, string? expected)
    {
        if (Differs(ceremony, expected))
        {
            throw new RefusalException(
                $"{ceremony} has the identity CAs of another cluster. Nothing was certified.",
                "Name the folder of this cluster's identity CAs with --ceremony."
            );
        }
    }

    private static string? ReadKeyId(string file, Func<X509ExtensionCollection, ReadOnlyMemory<byte>?> find)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            return find(certificate.Extensions) is { } id ? Convert.ToHexStringLower(id.Span) : null;
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }
}
