using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Proves to an HSM that another HSM was certified in the same hardware ceremony. An HSM does not store the roots of the ceremony. The
/// caller provides them, and the HSM accepts them if its own certificates are valid under them.
/// </summary>
internal static class HardwareProof
{
    /// <summary>Checks another HSM's two PEM certificates against the root CAs, and returns their key.</summary>
    /// <param name="hsm">The id that both certificates must contain. Null accepts any id.</param>
    /// <returns>The SubjectPublicKeyInfo of the key.</returns>
    /// <exception cref="IdentityException">A certificate is not valid, or the two have different keys.</exception>
    public static byte[] Check(
        HardwareIdentity own,
        string? hsm,
        (string Owner, string Manufacturer) certificates,
        (string Owner, string Manufacturer) roots,
        DateTimeOffset now
    )
    {
        var ownersKey = Check(own.OwnerCertificate, hsm, certificates.Owner, roots.Owner, "owner's", now);
        var manufacturersKey = Check(own.ManufacturerCertificate, hsm, certificates.Manufacturer, roots.Manufacturer, "manufacturer's", now);
        return manufacturersKey.AsSpan().SequenceEqual(ownersKey)
            ? ownersKey
            : throw new IdentityException("the other HSM's two hardware certificates are for different keys");
    }

    /// <summary>
    /// Checks that a new hardware certificate has the same name and root CA as the present one, even if that expired.
    /// An HSM admits other HSMs under its own root CAs. If they could change, the host's admin could admit any HSM.
    /// </summary>
    /// <exception cref="IdentityException">The name or the root differs, or the new certificate is not valid.</exception>
    public static void RequireRenewal(string presentPem, string renewedPem, string rootPem, string whose, DateTimeOffset now)
    {
        using var root = Pem.OneCertificate(rootPem, $"the {whose} root");
        using var present = Pem.OneCertificate(presentPem, $"this HSM's certificate by the {whose} root");
        using var renewed = Pem.OneCertificate(renewedPem, $"the new certificate by the {whose} root");
        RequireOwnRoot(present, root, whose);
        if (!IsValidUnder(renewed, root, now) || !renewed.SubjectName.RawData.AsSpan().SequenceEqual(present.SubjectName.RawData))
        {
            throw new IdentityException($"the new certificate is not valid under the {whose} root, or has another name than the present one");
        }
    }

    /// <summary>Whether a signature was made with an HSM's identity key (ECDSA on P-384 with SHA-384, in DER).</summary>
    public static bool IsSignedBy(ReadOnlySpan<byte> identityKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        try
        {
            using var key = ECDsa.Create();
            key.ImportSubjectPublicKeyInfo(identityKey, out _);
            return key.VerifyData(data, signature, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (CryptographicException)
        {
            return false; // The bytes are not such a key.
        }
    }

    // Checks the other HSM's certificate under one root, which must also be this HSM's root. Returns its public key.
    private static byte[] Check(string ownPem, string? hsm, string otherPem, string rootPem, string whose, DateTimeOffset now)
    {
        using var root = Pem.OneCertificate(rootPem, $"the {whose} root");
        using var own = Pem.OneCertificate(ownPem, $"this HSM's certificate by the {whose} root");
        using var other = Pem.OneCertificate(otherPem, $"the other HSM's certificate by the {whose} root");
        RequireOwnRoot(own, root, whose);
        if (new[] { root, own, other }.FirstOrDefault(certificate => certificate.NotAfter < now) is { } expired)
        {
            throw new IdentityException($"the certificate of {expired.Subject} has expired. `strongroom certificate list` shows how to renew it");
        }

        if (!IsValidUnder(other, root, now))
        {
            throw new IdentityException(
                $"the other HSM was not certified by the {whose} root of this cluster's ceremony ({root.Subject}); certify it under the same identity CAs"
            );
        }

        // Admins approve an HSM by its id, so another certified HSM must not be able to use this id.
        return hsm is null || other.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == HardwareIdentity.NameOf(hsm)
            ? other.PublicKey.ExportSubjectPublicKeyInfo()
            : throw new IdentityException($"the other HSM says that it is {hsm}, but its hardware certificate is for {other.Subject}");
    }

    private static void RequireOwnRoot(X509Certificate2 own, X509Certificate2 root, string whose)
    {
        if (!IsValidUnder(own, root, now: null))
        {
            throw new IdentityException($"the {whose} root that was shown is not the one that certified this HSM; give the identity CAs of its ceremony");
        }
    }

    // Whether the root has signed the certificate directly. If now is null, the validity dates are ignored.
    private static bool IsValidUnder(X509Certificate2 certificate, X509Certificate2 root, DateTimeOffset? now)
    {
        using var chain = CustomerCa.CreateOfflineChain(root);
        chain.ChainPolicy.VerificationTime = now?.UtcDateTime ?? certificate.NotBefore;
        chain.ChainPolicy.VerificationFlags = now is null ? X509VerificationFlags.IgnoreNotTimeValid : X509VerificationFlags.NoFlag;
        return chain.Build(certificate) && chain.ChainElements.Count == 2; // Only the certificate and the root.
    }
}
