using System.Globalization;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms;

/// <summary>Numbers the successive CAs of a KMS's endpoints. The number is in the CA's name, so servers agree on the newest CA without a clock.</summary>
public static class AuthorityGeneration
{
    public const string FirstName = "CN=Strongroom endpoint CA";

    /// <summary>Returns the name of the CA that replaces this one, which is in PEM.</summary>
    public static string NameAfter(string authority) => string.Create(CultureInfo.InvariantCulture, $"{FirstName} {Of(authority) + 1}");

    internal static BigInteger Of(string? authority)
    {
        if (authority?.StartsWith("-----BEGIN CERTIFICATE", StringComparison.Ordinal) != true)
        {
            return 1;
        }

        using var certificate = X509Certificate2.CreateFromPem(authority);
        return
            certificate.Subject.Split(FirstName + " ") is ["", var rest]
            && BigInteger.TryParse(rest, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 1;
    }
}
