using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.CloudHsmCli.Attributes;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>Checks of certificates and signatures for attestations of keys and of HSMs. A check that fails ends the command.</summary>
internal static class AttestationChecks
{
    /// <summary>Reads the value of --nonce. Returns null if the option is not given.</summary>
    public static byte[]? ParseNonce(string? hex, int maxLength)
    {
        var nonce = hex is null ? null : AttributeValue.ParseHex("--nonce", hex);
        return nonce?.Length > maxLength ? throw new CommandRefusedException($"--nonce can have at most {maxLength} bytes") : nonce;
    }

    public static void RequireSameKey(X509Certificate2[] certificates) =>
        Require(
            certificates.All(certificate => ClusterTrust.KeySha256(certificate) == ClusterTrust.KeySha256(certificates[0])),
            "the identity's certificates are for different keys"
        );

    /// <summary>Returns the first certificate that is valid under the roots. Take keys and names only from that one.</summary>
    public static X509Certificate2 RequireTrustedChain(X509Certificate2[] certificates, X509Certificate2[] roots, string what, string rootFile)
    {
        foreach (var certificate in certificates)
        {
            using var chain = new X509Chain();
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            chain.ChainPolicy.DisableCertificateDownloads = true;
            foreach (var root in roots)
            {
                var isSelfSigned = root.SubjectName.RawData.AsSpan().SequenceEqual(root.IssuerName.RawData);
                var store = isSelfSigned ? chain.ChainPolicy.CustomTrustStore : chain.ChainPolicy.ExtraStore;
                store.Add(root);
            }

            if (chain.Build(certificate))
            {
                return certificate;
            }
        }

        throw new CommandRefusedException($"Attestation verification failed: {what} is not valid under {rootFile}");
    }

    public static void RequireSigned(X509Certificate2 certificate, HashAlgorithmName hash, byte[] data, string signatureFile, string signerName)
    {
        using var key = certificate.GetECDsaPublicKey();
        const DSASignatureFormat Der = DSASignatureFormat.Rfc3279DerSequence;
        var isSigned = key is not null && key.VerifyData(data, AttestationFiles.Read(signatureFile), hash, Der);
        Require(isSigned, $"the signature in {signatureFile} was not made by {signerName} for this statement");
    }

    public static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new CommandRefusedException($"Attestation verification failed: {failure}");
        }
    }
}
