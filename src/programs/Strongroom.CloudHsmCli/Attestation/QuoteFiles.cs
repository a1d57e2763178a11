using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.CloudHsmCli.Audit;
using Strongroom.Files;
using static Strongroom.CloudHsmCli.Attestation.AttestationChecks;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>The folder with the quote of one HSM's TPM. docs/operate/roots-of-trust.md shows how openssl verifies the same files.</summary>
internal sealed class QuoteFiles(string folder)
{
    private const int PcrSize = 32;

    private string Quote => Path.Combine(folder, "quote.bin");

    private string Signature => Path.Combine(folder, "quote.sig");

    private string Key => Path.Combine(folder, "tpm-key.pem");

    private string Pcrs => Path.Combine(folder, "pcrs.bin");

    private string Certificates => Path.Combine(folder, "hsm.crt");

    public async Task WriteAsync(GetQuoteReply reply, CancellationToken cancel)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllBytesAsync(Quote, reply.Quote, cancel);
        await File.WriteAllBytesAsync(Signature, reply.Signature, cancel);
        await File.WriteAllTextAsync(Key, PemEncoding.WriteString("PUBLIC KEY", reply.Key.Span) + "\n", cancel);
        await File.WriteAllBytesAsync(Pcrs, reply.Pcrs, cancel);
        await File.WriteAllTextAsync(Certificates, reply.HsmCertificates, cancel);
    }

    /// <summary>Checks the quote, and returns what it proves.</summary>
    /// <param name="rootFile">The root of the ceremony.</param>
    /// <param name="nonce">The nonce that the quote must have. Null: any.</param>
    /// <exception cref="CommandRefusedException">A check has failed.</exception>
    public JsonObject Verify(string rootFile, byte[]? nonce)
    {
        var certificates = LogCertificates.Read(Certificates);
        RequireSameKey(certificates);
        Require(certificates.All(certificate => certificate.Subject == certificates[0].Subject), "the identity's certificates have different subjects");
        var identity = RequireTrustedChain(certificates, LogCertificates.Read(rootFile), "the HSM's identity", rootFile);

        using var key = ReadKey();
        var keySha256 = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
        var hsm = identity.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        var certifiesKey = identity
            .SubjectName.EnumerateRelativeDistinguishedNames()
            .Any(part => !part.HasMultipleElements && part.GetSingleElementValue() == $"TPM key SHA-256 {keySha256}");
        Require(
            certifiesKey,
            $"the ceremony has not certified this TPM for {hsm}. If the HSM got its TPM after the ceremony, or the TPM was cleared, replace the HSM with `strongroom hsm create` and `strongroom hsm delete`"
        );

        var bytes = AttestationFiles.Read(Quote);
        var pcrValues = AttestationFiles.Read(Pcrs);
        var signature = AttestationFiles.Read(Signature);
        var signed = key.VerifyData(bytes, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        Require(signed, $"the signature in {Signature} was not made by the TPM for this quote");
        var quote = QuoteStatement.Parse(bytes) ?? throw new CommandRefusedException($"{Quote} is not a quote of a TPM");
        var hasAllPcrs = pcrValues.Length == quote.Pcrs.Length * PcrSize;
        var arePcrsSigned = hasAllPcrs && SHA256.HashData(pcrValues).AsSpan().SequenceEqual(quote.PcrDigest);
        Require(arePcrsSigned, $"{Pcrs} does not contain the values that the TPM has signed");
        Require(nonce is null || nonce.AsSpan().SequenceEqual(quote.Nonce), "the quote has another nonce");
        return new JsonObject
        {
            ["hsm-id"] = hsm.Replace("HSM:", "", StringComparison.Ordinal),
            ["tpm-key-sha256"] = keySha256,
            ["nonce"] = Convert.ToHexStringLower(quote.Nonce),
            ["pcrs"] = new JsonObject(
                quote.Pcrs.Zip(pcrValues.Chunk(PcrSize), (pcr, value) => KeyValuePair.Create<string, JsonNode?>($"{pcr}", Convert.ToHexStringLower(value)))
            ),
        };
    }

    private ECDsa ReadKey()
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(SavedText.ReadPemFile(Key));
            return key;
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new CommandRefusedException($"{Key} does not contain an EC public key", wrong);
        }
    }
}
