using System.Formats.Cbor;
using System.Security.Cryptography;
using System.Security.Cryptography.Cose;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms.Attestation;

/// <summary>
/// A program's measurements, attested by its hardware, and an RSA key whose private key only the program has. The format is that of
/// AWS Nitro Enclaves: CBOR in a COSE_Sign1 (RFC 9052), signed with ES384.
/// </summary>
/// <param name="Measurements">The platform configuration registers (PCR), by number.</param>
internal sealed record AttestationDocument(IReadOnlyDictionary<int, byte[]> Measurements, PublicKey PublicKey)
{
    private const int Es384 = -35;
    private const int SignatureSize = 96;
    private const int MaxMeasurements = 32;
    private const int MaxCertificates = 16;
    private const int MinKeyLength = 2048;
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    /// <summary>Returns the measurements in a document before anything in it is verified. Empty if the document can't be read.</summary>
    public static IReadOnlyDictionary<int, byte[]> ReadMeasurements(ReadOnlyMemory<byte> document)
    {
        try
        {
            return Content.Read(CoseMessage.DecodeSign1(document.Span)).Measurements;
        }
        catch (Exception malformed) when (malformed is AttestationException || IsMalformed(malformed))
        {
            return new Dictionary<int, byte[]>();
        }
    }

    /// <param name="roots">The CAs that are trusted to certify such hardware.</param>
    /// <exception cref="AttestationException">It is untrusted, malformed, or older than a few minutes.</exception>
    public static AttestationDocument Read(ReadOnlyMemory<byte> document, X509Certificate2Collection roots, DateTimeOffset now)
    {
        try
        {
            var message = CoseMessage.DecodeSign1(document.Span);
            var content = Content.Read(message);
            using var signer = VerifySigner(content, roots, now);
            using var key = signer.GetECDsaPublicKey() ?? throw new AttestationException("its certificate does not have an elliptic curve key");
            var isEs384 = message.ProtectedHeaders.TryGetValue(CoseHeaderLabel.Algorithm, out var algorithm) && algorithm.GetValueAsInt32() == Es384;
            if (!isEs384 || message.Signature.Length != SignatureSize || !message.VerifyEmbedded(key))
            {
                throw new AttestationException("its signature is wrong");
            }

            if ((now - content.Time).Duration() > MaxAge)
            {
                throw new AttestationException($"it is of {content.Time:yyyy-MM-dd'T'HH:mm:ss'Z'}, and more than {MaxAge.TotalMinutes:0} minutes off");
            }

            return new AttestationDocument(content.Measurements, RequireRsaKey(content.PublicKey));
        }
        catch (Exception malformed) when (IsMalformed(malformed))
        {
            throw new AttestationException("it is malformed");
        }
    }

    private static bool IsMalformed(Exception failure) =>
        failure is CborContentException or InvalidOperationException or CryptographicException or OverflowException or ArgumentException;

    private static X509Certificate2 VerifySigner(Content content, X509Certificate2Collection roots, DateTimeOffset now)
    {
        var signer = X509CertificateLoader.LoadCertificate(content.Certificate);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true; // otherwise a document could make this server connect to any address
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        foreach (var certificate in content.Bundle)
        {
            chain.ChainPolicy.ExtraStore.Add(X509CertificateLoader.LoadCertificate(certificate));
        }

        return chain.Build(signer) ? signer : throw new AttestationException("its certificate is not valid under the root that this server trusts");
    }

    private static PublicKey RequireRsaKey(byte[]? key)
    {
        if (key is null)
        {
            throw new AttestationException("it has no public key, so nothing can be encrypted for the program");
        }

        var publicKey = PublicKey.CreateFromSubjectPublicKeyInfo(key, out _);
        using var rsa = publicKey.GetRSAPublicKey();
        return rsa?.KeySize >= MinKeyLength ? publicKey : throw new AttestationException($"its public key is not an RSA key of {MinKeyLength} bits or more");
    }

    private sealed record Content(DateTimeOffset Time, Dictionary<int, byte[]> Measurements, byte[] Certificate, List<byte[]> Bundle, byte[]? PublicKey)
    {
        public static Content Read(CoseSign1Message message)
        {
            var reader = new CborReader(message.Content.GetValueOrDefault(), CborConformanceMode.Lax);
            var time = DateTimeOffset.MinValue;
            var measurements = new Dictionary<int, byte[]>();
            byte[]? certificate = null;
            var bundle = new List<byte[]>();
            byte[]? publicKey = null;
            reader.ReadStartMap();
            while (reader.PeekState() != CborReaderState.EndMap)
            {
                switch (reader.ReadTextString())
                {
                    case "timestamp":
                        time = DateTimeOffset.FromUnixTimeMilliseconds((long)reader.ReadUInt64());
                        break;
                    case "pcrs":
                        reader.ReadStartMap();
                        while (reader.PeekState() != CborReaderState.EndMap && measurements.Count < MaxMeasurements)
                        {
                            measurements[reader.ReadInt32()] = reader.ReadByteString();
                        }

                        reader.ReadEndMap();
                        break;
                    case "certificate":
                        certificate = reader.ReadByteString();
                        break;
                    case "cabundle":
                        reader.ReadStartArray();
                        while (reader.PeekState() != CborReaderState.EndArray && bundle.Count < MaxCertificates)
                        {
                            bundle.Add(reader.ReadByteString());
                        }

                        reader.ReadEndArray();
                        break;
                    case "public_key" when reader.PeekState() == CborReaderState.ByteString:
                        publicKey = reader.ReadByteString();
                        break;
                    default:
                        reader.SkipValue();
                        break;
                }
            }

            return new Content(time, measurements, certificate ?? throw new AttestationException("it has no certificate"), bundle, publicKey);
        }
    }
}
