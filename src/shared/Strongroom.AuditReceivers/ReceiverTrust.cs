using System.Net.Security;
using System.Security.Authentication;
using Strongroom.Files;

namespace Strongroom.AuditReceivers;

/// <summary>Requires TLS 1.2 or later, and a certificate for the receiver's name.</summary>
/// <remarks>It trusts only the configured CA. Without one, it trusts the host's CAs.</remarks>
internal static class ReceiverTrust
{
    public static SslClientAuthenticationOptions Options(string? caFile) =>
        new()
        {
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateChainPolicy = caFile is null ? null : PrivateCa.Policy(SavedText.ReadPemFile(caFile), offline: true),
        };
}
