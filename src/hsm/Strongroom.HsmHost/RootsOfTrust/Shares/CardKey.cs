using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>The public RSA key of a holder's smart card.</summary>
internal sealed class CardKey
{
    /// <summary>In --holders, this is followed by the key's file.</summary>
    public const string Prefix = "card:";

    private const int MaxFileLength = 1 << 16;

    private readonly RSAParameters _parameters;

    private CardKey(RSA key)
    {
        _parameters = key.ExportParameters(false);
        Sha256 = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
    }

    /// <summary>The SHA-256 of the SubjectPublicKeyInfo, in hexadecimal.</summary>
    public string Sha256 { get; }

    /// <summary>Reads a public key or a certificate, in PEM or DER.</summary>
    /// <exception cref="ShareException">The file can't be read, or does not contain a suitable key.</exception>
    public static CardKey Read(string holder, string path)
    {
        var errorPrefix = $"the card key of {holder} can't be read from '{path}'";
        try
        {
            var hasValidLength = new FileInfo(path).Length is > 0 and <= MaxFileLength;
            using var key = hasValidLength ? Parse(ReadDer(path), errorPrefix) : null;
            return key?.KeySize is >= 2048 and <= 8192
                ? new CardKey(key)
                : throw new ShareException($"{errorPrefix}: the file must contain one public RSA key of at least 2048 bits, or its certificate");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ShareException($"{errorPrefix}: {e.Message}");
        }
    }

    public byte[] Encrypt(SecretBuffer text)
    {
        // Some tokens, such as SoftHSM 2.6, offer only SHA-1. That is safe, because OAEP needs no collision resistance.
        var scheme = RsaEncryption.Oaep(DigestAlgorithm.Sha1, DigestAlgorithm.Sha1, default);

        // .NET's numbers are big-endian, and OpenRsaPublic takes little-endian ones.
        using var key = EvpKey.OpenRsaPublic([.. Enumerable.Reverse(_parameters.Modulus!)], [.. Enumerable.Reverse(_parameters.Exponent!)]);
        var encrypted = new byte[_parameters.Modulus!.Length];
        return key.IsPublicKeyValid() && key.TryEncrypt(scheme, text.Span, encrypted)
            ? encrypted
            : throw new ShareException($"the card key with SHA-256 {Sha256} is not a valid RSA key. No shares were created");
    }

    // Returns an empty array if the file has several PEM blocks. The first could be a CA's certificate, and the share
    // would then be encrypted for that CA.
    private static byte[] ReadDer(string path)
    {
        var text = SavedText.ReadPemFile(path);
        if (!PemEncoding.TryFind(text, out var block))
        {
            return File.ReadAllBytes(path);
        }

        var hasSecondBlock = PemEncoding.TryFind(text.AsSpan(block.Location.End.Value), out _);
        return hasSecondBlock ? [] : Convert.FromBase64String(text[block.Base64Data]);
    }

    // Reads the DER as a public key, or else as a certificate. Returns null if it contains no RSA key.
    private static RSA? Parse(byte[] der, string errorPrefix) =>
        NullIfInvalid(() => PublicKey.CreateFromSubjectPublicKeyInfo(der, out _).GetRSAPublicKey())
        ?? NullIfInvalid(() => ReadCertificateKey(der, errorPrefix));

    private static RSA? ReadCertificateKey(byte[] der, string errorPrefix)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(der);
        return certificate.Extensions.OfType<X509KeyUsageExtension>().All(AllowsEncryption)
            ? certificate.GetRSAPublicKey()
            : throw new ShareException(
                $"{errorPrefix}: its certificate does not allow encryption, so the card would not decrypt the share. Use the card's key for encryption"
            );
    }

    private static bool AllowsEncryption(X509KeyUsageExtension usage) =>
        (usage.KeyUsages & (X509KeyUsageFlags.KeyEncipherment | X509KeyUsageFlags.DataEncipherment)) != 0;

    private static RSA? NullIfInvalid(Func<RSA?> parse)
    {
        try
        {
            return parse();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
