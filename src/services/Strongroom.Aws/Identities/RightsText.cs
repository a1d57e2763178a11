using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>Parts of the texts that admins approve under the setting approve-rights.</summary>
public static class RightsText
{
    /// <summary>Quotes a text that the requester has chosen, so that it can't imitate the words around it.</summary>
    public static string Quote(string text)
    {
        var escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        return '"' + OperationTexts.Escape(escaped) + '"';
    }

    /// <summary>The fingerprint has the form that <c>openssl x509 -fingerprint -sha256</c> prints.</summary>
    public static string DescribeCertificate(X509Certificate2 certificate)
    {
        var fingerprint = BitConverter.ToString(certificate.GetCertHash(HashAlgorithmName.SHA256)).Replace('-', ':');
        return $"{Quote(certificate.Subject)} (SHA-256 fingerprint {fingerprint})";
    }

    /// <summary>Returns a clause that lists the CAs in a PEM text.</summary>
    /// <param name="pem">Null means the machine's own CAs. The clause is then empty.</param>
    internal static string DescribeAuthorities(string? pem)
    {
        if (pem is null)
        {
            return "";
        }

        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
            return $", trusting the CAs [{string.Join(", ", certificates.Select(DescribeCertificate))}]";
        }
        catch (CryptographicException)
        {
            return $", trusting the unreadable CAs {Quote(pem)}";
        }
        finally
        {
            foreach (var certificate in certificates)
            {
                certificate.Dispose();
            }
        }
    }

    /// <summary>Names each key that can verify tokens.</summary>
    internal static string DescribeKeySet(string json)
    {
        var keySetText = $"the key set with the SHA-256 {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)))}";
        try
        {
            var keys =
                from key in IssuerFiles.ReadKeys(json)
                let thumbprint = Base64Url.EncodeToString(key.ComputeJwkThumbprint())
                select $"{key.Kty} {Quote(key.Kid ?? "")} (RFC 7638 thumbprint {thumbprint})";
            return $"the keys [{string.Join(", ", keys)}] of {keySetText}";
        }
        catch (Exception unreadable) when (unreadable is IdentityException or ArgumentException)
        {
            return $"the unreadable keys {Quote(json)}";
        }
    }

    /// <summary>Describes single sign-on for approval. The client secret is shown only as a hash.</summary>
    internal static string DescribeSingleSignOn(JsonNode provider, JsonNode? idleMinutes, IdentityRecord? identities)
    {
        var roles = (provider["roles"] as JsonArray ?? []).Select(pair => $"the group {Show(pair?["group"])} gets {RoleOf(pair?["role_id"])}");
        var secret = provider["client_secret"] is { } hidden ? $"the client secret with the hash {HashOf(hidden)}" : "no client secret";
        var names = provider["name_claim"] is { } claim ? $"the claim {Show(claim)}" : "the verified e-mail address or the subject";
        return $"let {Show(provider["issuer"])} log people in to the console, with the client id {Show(provider["client_id"])}, {secret}, "
            + $"the scopes {Show(provider["scopes"])}, names from {names}, and groups from the claim {Show(provider["groups_claim"])}"
            + $"{DescribeAuthorities((string?)provider["authorities"])}: {string.Join(", or else ", roles)}. Sessions end after {idleMinutes?.ToJsonString()} idle minutes";

        // The secret can be the HMAC key of ID tokens. HMAC replaces a long key by its hash (RFC 2104, 2), so the plain
        // hash would reveal that key. The prefix prevents this.
        static string HashOf(JsonNode value) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"client-secret:{value}")));

        static string Show(JsonNode? value) => Quote($"{value}");

        string RoleOf(JsonNode? id) => identities?.AllRoles().FirstOrDefault(role => role.Id == $"{id}")?.Arn ?? Show(id);
    }
}
