using System.Globalization;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms;

/// <summary>Numbers the successive CAs of a KMS's endpoints. The number is in the CA's name, so servers agree on the newest CA without a clock.</summary>
public static class AuthorityGeneration
{
    public const string FirstName = "CN=Strongroom endpoint CA";

    /// <summary>Takes a CA in PEM, and returns the name for its successor.</summary>
    public static string NameAfter(string authority) => string.Create(CultureInfo.InvariantCulture, $"{FirstName} {NumberOf(authority) + 1}");

    /// <summary>Whether a CA replaces another one: it has a higher number, or it has the same key and expires later. Both are in PEM.</summary>
    internal static bool Replaces(string own, string shared)
    {
        using var ownCertificate = X509Certificate2.CreateFromPem(own);
        using var sharedCertificate = X509Certificate2.CreateFromPem(shared);
        var hasSameKey = ownCertificate.GetPublicKey().AsSpan().SequenceEqual(sharedCertificate.GetPublicKey());
        return NumberOf(own) > NumberOf(shared) || (hasSameKey && ownCertificate.NotAfter > sharedCertificate.NotAfter);
    }

    // The number at the end of the CA's name. The first CA has none, and counts as 1.
    private static BigInteger NumberOf(string authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority);
        var afterName = certificate.Subject.Split(FirstName + " ") is ["", var rest] ? rest : "";
        return BigInteger.TryParse(afterName, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 1;
    }
}
