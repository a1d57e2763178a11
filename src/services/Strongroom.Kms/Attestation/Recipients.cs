using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms.Attestation;

/// <summary>Encrypts the plaintext of an answer for the attested program in the request's Recipient.</summary>
/// <param name="authorities">The PEM file with the CAs that are trusted to certify the hardware of such programs; null if there are none.</param>
internal sealed class Recipients(string? authorities, TimeProvider time)
{
    private const string Aes256Cbc = "2.16.840.1.101.3.4.1.42";

    /// <summary>
    /// Returns the program for which the answer is encrypted, if the request names one. Policies can compare the measurements in the
    /// program's document. The document itself is verified only after the caller has got permission for the request.
    /// </summary>
    public Recipient? FindRecipient(AwsCall call)
    {
        if (call.Input["Recipient"] is not JsonObject recipient)
        {
            return null;
        }

        var document = recipient.Blob("AttestationDocument");
        if (authorities is not null && document is not null)
        {
            foreach (var (number, value) in AttestationDocument.ReadMeasurements(document))
            {
                call.Rights.Context[string.Create(CultureInfo.InvariantCulture, $"kms:RecipientAttestation:PCR{number}")] = [Convert.ToHexStringLower(value)];
                if (number == 0) // PCR0 is the hash of the enclave's image.
                {
                    call.Rights.Context["kms:RecipientAttestation:ImageSha384"] = [Convert.ToHexStringLower(value)];
                }
            }
        }

        return new Recipient(() => VerifyAndGetKey(document));
    }

    /// <summary>Encrypts the plaintext as CMS EnvelopedData, with RSAES-OAEP-SHA-256 and AES-256-CBC.</summary>
    public static void EncryptAnswer(JsonObject answer, PublicKey recipient)
    {
        var plaintextMember = Plaintexts.Names.FirstOrDefault(answer.ContainsKey) ?? throw new InvalidOperationException("The answer has nothing to encrypt.");
        var secret = answer.Blob(plaintextMember)!;
        using var certificate = WrapInCertificate(recipient);
        var envelope = new EnvelopedCms(new ContentInfo(secret), new AlgorithmIdentifier(new Oid(Aes256Cbc)));
        envelope.Encrypt(new CmsRecipient(SubjectIdentifierType.SubjectKeyIdentifier, certificate, RSAEncryptionPadding.OaepSHA256));
        CryptographicOperations.ZeroMemory(secret);
        answer.Remove(plaintextMember);
        answer.Remove("KeyMaterialId"); // As in AWS.
        answer["CiphertextForRecipient"] = Convert.ToBase64String(envelope.Encode());
    }

    private PublicKey VerifyAndGetKey(byte[]? document)
    {
        if (authorities is null)
        {
            throw KmsErrors.Unsupported("This server has no root certificate for attestation documents, so it can't encrypt an answer for a Recipient.");
        }

        try
        {
            var roots = new X509Certificate2Collection();
            roots.ImportFromPem(Files.SavedText.ReadPemFile(authorities));
            var required = document ?? throw KmsErrors.Invalid("Recipient.AttestationDocument is required.");
            return AttestationDocument.Read(required, roots, time.GetUtcNow()).PublicKey;
        }
        catch (AttestationException refused)
        {
            throw KmsErrors.Invalid($"The attestation document is refused: {refused.Message}.");
        }
    }

    // The library accepts recipients only as certificates. The message contains nothing of this certificate except for the key's identifier.
    private static X509Certificate2 WrapInCertificate(PublicKey key)
    {
        var name = new X500DistinguishedName("CN=recipient");
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        using var issuer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return request.Create(name, X509SignatureGenerator.CreateForECDsa(issuer), DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1), [1]);
    }
}
