using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Files;

/// <summary>Explains for a log why a client's certificate was refused.</summary>
public static class CertificateFault
{
    private const int MaxNameLength = 200;

    /// <summary>Returns a sentence that names the certificate and its fault.</summary>
    /// <param name="chain">A chain that was built for the certificate, but was not accepted.</param>
    public static string Describe(X509Certificate2 certificate, X509Chain chain)
    {
        var faults = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, status) => all | status.Status);
        var isUntrusted = faults == 0 || (faults & (X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0;
        var now = chain.ChainPolicy.VerificationTime.ToUniversalTime();
        var expiry = certificate.NotAfter.ToUniversalTime();
        var fault = faults switch
        {
            _ when expiry < now => string.Create(CultureInfo.InvariantCulture, $"has expired at {expiry:u}"),
            _ when certificate.NotBefore.ToUniversalTime() > now => "is not valid yet",
            _ when isUntrusted => "is not from a trusted CA",
            X509ChainStatusFlags.NotTimeValid => "is from a CA whose certificate has expired or is not valid yet",
            X509ChainStatusFlags.NotValidForUsage => "is not for clients",
            _ => $"is not valid: {faults}",
        };
        return Describe(certificate, fault);
    }

    /// <summary>Returns a sentence that names the certificate and ends with <paramref name="fault"/>.</summary>
    public static string Describe(X509Certificate2 certificate, string fault)
    {
        // Anybody can choose the subject, so it must not begin a new line in the log.
        var name = string.Concat(certificate.Subject.Take(MaxNameLength).Select(letter => char.IsControl(letter) ? '?' : letter));
        return $"the client certificate {name} {fault}";
    }
}
