using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>Renews a root CA.</summary>
internal static class RootRenewal
{
    /// <summary>
    /// Returns a certificate in PEM with the same key, name, extensions and start, and a later expiry date. So everything that the CA has signed is
    /// valid under both certificates, and clients can change to the new one at any time.
    /// </summary>
    /// <param name="root">The CA's certificate with its private key, RSA or ECDSA.</param>
    /// <exception cref="RefusalException">Another CA has signed the certificate.</exception>
    public static string Extend(X509Certificate2 root, DateTimeOffset end)
    {
        if (!root.SubjectName.RawData.AsSpan().SequenceEqual(root.IssuerName.RawData))
        {
            throw new RefusalException($"The CA {root.Subject} can't be renewed here, because {root.Issuer} has signed it. Renew it there.");
        }

        using var rsa = root.GetRSAPrivateKey();
        using var ec = root.GetECDsaPrivateKey();
        var signer = SignerOf(root, rsa, ec);
        var request = new CertificateRequest(root.SubjectName, root.PublicKey, HashAlgorithmName.SHA384);

        // The authority key identifier may name the old serial number, and is optional in a root (RFC 5280 4.2.1.1).
        foreach (var extension in root.Extensions.Where(extension => extension is not X509AuthorityKeyIdentifierExtension))
        {
            request.CertificateExtensions.Add(extension);
        }

        using var renewed = request.Create(root.SubjectName, signer, root.NotBefore, end, CertificateSerial.Generate());
        return renewed.ExportCertificatePem() + "\n";
    }

    public static X509SignatureGenerator SignerOf(X509Certificate2 root, RSA? rsa, ECDsa? ec)
    {
        if (rsa is not null)
        {
            return X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1);
        }

        if (ec is not null)
        {
            return X509SignatureGenerator.CreateForECDsa(ec);
        }

        throw new RefusalException($"The CA {root.Subject} can't be renewed here, because its key is neither RSA nor ECDSA.");
    }
}
