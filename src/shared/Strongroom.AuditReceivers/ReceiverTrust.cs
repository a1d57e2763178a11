using System.Net.Security;
using System.Security.Authentication;
using Strongroom.Files;

namespace Strongroom.AuditReceivers;

/// <summary>
/// TLS options for connections to a receiver. They require TLS 1.2 or later, and a certificate that contains the receiver's name and is
/// valid under the configured CA or those of the host.
/// </summary>
internal static class ReceiverTrust
{
    public static SslClientAuthenticationOptions Options(string? caFile) =>
        new()
        {
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateChainPolicy = caFile is null ? null : PrivateCa.Policy(SavedText.ReadPemFile(caFile), offline: true),
        };
}
