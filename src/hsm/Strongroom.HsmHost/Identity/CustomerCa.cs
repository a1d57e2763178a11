using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// The customer's CA. The rules are those of CloudHSM:
/// - certificates as in RFC 5280 with basicConstraints, at most 4 including the root, at most 16 kB;
/// - keys: RSA 2048/3072/4096 or ECDSA P-256/384/521; signatures with SHA-224 to SHA-512;
/// - the issuing CA first, and only the root is self-signed.
/// </summary>
internal static class CustomerCa
{
    /// <summary>The maximum number of certificates, including the root.</summary>
    public const int MaxCertificates = 4;

    private const int MaxBytes = 16384;

    private static readonly HashSet<string> SignatureAlgorithms =
    [
        "1.2.840.113549.1.1.14",
        "1.2.840.113549.1.1.11",
        "1.2.840.113549.1.1.12",
        "1.2.840.113549.1.1.13", // RSA with SHA-224, 256, 384 and 512.
        "1.2.840.113549.1.1.10", // RSASSA-PSS.
        "1.2.840.10045.4.3.1",
        "1.2.840.10045.4.3.2",
        "1.2.840.10045.4.3.3",
        "1.2.840.10045.4.3.4", // ECDSA with SHA-224, 256, 384 and 512.
    ];

    private static readonly HashSet<string> Curves = ["1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35"];

    /// <exception cref="IdentityException">It breaks a rule, which the message names.</exception>
    public static X509Certificate2Collection Read(string pem)
    {
        if (Encoding.UTF8.GetByteCount(pem) > MaxBytes)
        {
            throw new IdentityException($"the trust anchor has more than {MaxBytes} bytes");
        }

        var anchors = Pem.Certificates(pem, "the trust anchor", MaxCertificates);
        for (var i = 0; i < anchors.Count; i++)
        {
            CheckAuthority(anchors[i], isLast: i == anchors.Count - 1);
        }

        return anchors;
    }

    /// <summary>Creates a chain that trusts only this root, and never uses the network.</summary>
    public static X509Chain CreateOfflineChain(X509Certificate2 root)
    {
        var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(root);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        return chain;
    }

    /// <exception cref="IdentityException">The certificate is not valid. The message says why.</exception>
    public static void RequireValidChain(X509Certificate2 certificate, X509Certificate2Collection anchors, DateTimeOffset now)
    {
        using var chain = CreateOfflineChain(anchors[^1]);
        chain.ChainPolicy.ExtraStore.AddRange(anchors.Take(anchors.Count - 1).ToArray());
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        if (!chain.Build(certificate))
        {
            throw new IdentityException(
                $"the signed certificate is not valid under the trust anchor: {string.Join("; ", chain.ChainStatus.Select(s => s.StatusInformation.Trim()).Distinct())}"
            );
        }

        var issuers = chain.ChainElements.Skip(1).Select(element => element.Certificate.Thumbprint);
        if (chain.ChainElements.Count != anchors.Count + 1 || !issuers.SequenceEqual(anchors.Select(anchor => anchor.Thumbprint)))
        {
            throw new IdentityException("the trust anchor is not the signed certificate's chain in order: issuing CA first, root last");
        }
    }

    private static void CheckAuthority(X509Certificate2 anchor, bool isLast)
    {
        var isSelfSigned = anchor.SubjectName.RawData.AsSpan().SequenceEqual(anchor.IssuerName.RawData);
        if (isSelfSigned != isLast)
        {
            throw new IdentityException(
                isLast
                    ? $"the last certificate of the trust anchor ({anchor.Subject}) is not self-signed"
                    : $"only the root of the trust anchor may be self-signed, not {anchor.Subject}"
            );
        }

        if (anchor.Version >= 3 && anchor.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is not { CertificateAuthority: true })
        {
            throw new IdentityException($"{anchor.Subject} has no basicConstraints with CA:TRUE");
        }

        if (!SignatureAlgorithms.Contains(anchor.SignatureAlgorithm.Value ?? ""))
        {
            throw new IdentityException(
                $"{anchor.Subject} is signed with {anchor.SignatureAlgorithm.FriendlyName}. Accepted: RSA or ECDSA with SHA-224 to SHA-512"
            );
        }

        CheckKey(anchor);
    }

    private static void CheckKey(X509Certificate2 anchor)
    {
        using var rsa = anchor.GetRSAPublicKey();
        using var ec = anchor.GetECDsaPublicKey();
        var curve = ec?.ExportParameters(includePrivateParameters: false).Curve.Oid.Value ?? "";
        var isSupported = rsa?.KeySize is 2048 or 3072 or 4096 || Curves.Contains(curve);
        if (!isSupported)
        {
            throw new IdentityException($"{anchor.Subject} has a key that is not RSA 2048, 3072, 4096 or ECDSA P-256, P-384, P-521");
        }
    }
}
