using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Health.Status;

/// <summary>The certificate of a member of an etcd that Strongroom does not run.</summary>
internal static class MemberCertificate
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>Returns when a member's certificate expires. Null if the TLS handshake did not show it.</summary>
    /// <remarks>Nothing is sent after the handshake.</remarks>
    /// <param name="member">HOST:PORT.</param>
    /// <param name="access">This machine's client certificate and the members' CA. Without them, etcd would log a refused client.</param>
    /// <param name="cancel">Stops waiting. The result is then null.</param>
    public static async Task<DateTimeOffset?> AskExpiryAsync(string member, EtcdAccess access, CancellationToken cancel)
    {
        DateTimeOffset? expires = null;
        using var deadline = new AnswerDeadline(AnswerWithin, cancel);
        try
        {
            var address = new Uri($"https://{member}/");
            var trust = PrivateCa.Policy(EtcdCertificates.ReadAuthority(access), offline: true);
            using var clientCertificate = EtcdCertificates.LoadClient(access);
            var options = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = trust,
                ClientCertificateContext = SslStreamCertificateContext.Create(clientCertificate, null, offline: true),
                RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
                {
                    expires = certificate is X509Certificate2 shown ? CertificateDates.EndOf(shown) : null;
                    return errors == SslPolicyErrors.None;
                },
            };
            await using var tls = await new Outgoing { ReadTls = () => options }.ConnectTlsAsync(new(address.DnsSafeHost, address.Port), deadline.Token);
        }
        catch (Exception failed)
            when (CertificateDates.IsUnreadable(failed)
                || failed is SocketException or AuthenticationException or OperationCanceledException or UriFormatException
            )
        {
            // The handshake also fails if the certificate has expired. Its date is known by then.
        }

        return expires;
    }
}
