using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.IdentityModel.Tokens;

namespace Strongroom.Aws.Identities;

/// <summary>Reads an issuer's keys and CAs. Each method throws <see cref="IdentityException"/>, whose message never quotes the text.</summary>
public static class IssuerFiles
{
    /// <summary>In bytes.</summary>
    public const int MaxLength = 256 << 10;

    private const int MaxKeys = 200;
    private const int MinModulusBytes = 256;

    /// <summary>Returns the text if it is a usable key set without secrets.</summary>
    public static string CheckKeys(string json)
    {
        ReadKeys(json);
        return json;
    }

    /// <summary>Returns only the certificates of a PEM file.</summary>
    public static string CheckAuthorities(string pem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            certificates.Clear(); // One damaged certificate makes the whole file invalid.
        }

        return certificates.Count > 0
            ? certificates.ExportCertificatePems()
            : throw IdentityException.Invalid("The CA's file must have valid certificates in PEM.");
    }

    /// <summary>Returns the keys of a JSON Web Key Set (RFC 7517) that can verify tokens.</summary>
    internal static JsonWebKey[] ReadKeys(string json)
    {
        try
        {
            var keys = new JsonWebKeySet(json).Keys;
            if (keys.Count > MaxKeys)
            {
                throw IdentityException.Invalid($"The key set has more than {MaxKeys} keys.");
            }

            if (keys.Any(key => key.D is not null || key.K is not null))
            {
                throw IdentityException.Invalid("The key set contains a private key. Use the issuer's public keys.");
            }

            var usable = keys.Where(CanVerify)
                .Select(key => new JsonWebKey
                {
                    Kid = key.Kid,
                    Kty = key.Kty,
                    N = key.N,
                    E = key.E,
                    Crv = key.Crv,
                    X = key.X,
                    Y = key.Y,
                });
            return usable.ToArrayOrNull()
                ?? throw IdentityException.Invalid("The key set has no signing key. It needs an EC key, or an RSA key of at least 2048 bits.");
        }
        catch (Exception malformed) when (malformed is ArgumentException or JsonException or FormatException or InvalidOperationException)
        {
            var place = malformed.GetBaseException() is JsonException { LineNumber: { } line } ? $" Line {line + 1} is not valid JSON." : "";
            throw IdentityException.Invalid("""The keys are not a JSON Web Key Set, which has the form {"keys": […]}.""" + place);
        }
    }

    private static bool CanVerify(JsonWebKey key) =>
        key switch
        {
            { Use: not (null or "sig") } => false,
            { Kty: "EC", Crv: "P-256" or "P-384" or "P-521", X: not null, Y: not null } => true,
            { Kty: "RSA", N: not null, E: not null } => Base64UrlEncoder.DecodeBytes(key.N).Length >= MinModulusBytes,
            _ => false,
        };
}
