using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Etcd;

namespace Strongroom.Deployment.Certificates;

/// <summary>Reads when certificates expire. Each method returns null if it finds no certificate.</summary>
public static class CertificateDates
{
    private const int MaxFileBytes = 4 << 20;
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>A chain is valid until its first certificate expires.</summary>
    public static DateTimeOffset? OfChain(string file) => Read(file, EndOf).Min();

    /// <summary>Returns from when all certificates of a chain are valid.</summary>
    public static DateTimeOffset? StartOfChain(string file) => Read(file, certificate => certificate.NotBefore.ToUniversalTime()).Max();

    /// <summary>A list of trusted CAs can contain old ones that nobody uses. It is useless when the last one has expired.</summary>
    public static DateTimeOffset? OfAuthorities(string file) => Read(file, EndOf).Max();

    /// <summary>Does the same as <see cref="OfAuthorities"/> for PEM text.</summary>
    public static DateTimeOffset? OfAuthoritiesText(string pem) => Parse(() => pem, EndOf).Max();

    /// <summary>Asks a member of etcd for its certificate. It sends nothing after the TLS handshake.</summary>
    /// <param name="member">HOST:PORT.</param>
    /// <param name="access">This machine's client certificate and the members' CA. Without them, etcd would log a refused client.</param>
    /// <param name="cancel">Stops waiting. The result is then null.</param>
    public static async Task<DateTimeOffset?> OfMemberAsync(string member, EtcdAccess access, CancellationToken cancel)
    {
        DateTimeOffset? expires = null;
        using var deadline = new AnswerDeadline(AnswerWithin, cancel);
        try
        {
            var address = new Uri($"https://{member}/");
            var trust = PrivateCa.Policy(File.ReadAllText(access.Ca), offline: true);
            using var own = X509Certificate2.CreateFromPemFile(access.Certificate, access.Key);
            var options = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = trust,
                ClientCertificateContext = SslStreamCertificateContext.Create(own, null, offline: true),
                RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
                {
                    expires = certificate is X509Certificate2 shown ? EndOf(shown) : null;
                    return errors == SslPolicyErrors.None;
                },
            };
            await using var tls = await new Outgoing { ReadTls = () => options }.ConnectTlsAsync(new(address.DnsSafeHost, address.Port), deadline.Token);
        }
        catch (Exception failed)
            when (IsUnreadable(failed) || failed is SocketException or AuthenticationException or OperationCanceledException or UriFormatException)
        {
            // The handshake also fails if the certificate has expired. Its date is known by then.
        }

        return expires;
    }

    private static DateTimeOffset?[] Read(string file, Func<X509Certificate2, DateTimeOffset?> date) =>
        Parse(() => new FileInfo(file).Length <= MaxFileBytes ? SavedText.ReadPemFile(file) : "", date);

    private static DateTimeOffset?[] Parse(Func<string> pem, Func<X509Certificate2, DateTimeOffset?> date)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(pem());
            return [.. all.Select(date)];
        }
        catch (Exception failed) when (IsUnreadable(failed))
        {
            return [];
        }
        finally
        {
            all.ToList().ForEach(certificate => certificate.Dispose());
        }
    }

    private static DateTimeOffset? EndOf(X509Certificate2 certificate) => new DateTimeOffset(certificate.NotAfter.ToUniversalTime());

    private static bool IsUnreadable(Exception failed) => failed is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;
}
