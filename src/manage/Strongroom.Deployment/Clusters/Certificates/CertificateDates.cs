using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>Reads when certificates expire. Each method returns null if it finds no certificate.</summary>
public static class CertificateDates
{
    private const int MaxFileBytes = 4 << 20;
    private const int MaxParsed = 1000;
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    // By the hash of the text. Each health check reads all certificates, and parsing them would take most of its time.
    private static readonly ConcurrentDictionary<string, Validity[]> Parsed = new();

    /// <summary>A chain is valid until its first certificate expires.</summary>
    public static DateTimeOffset? OfChain(string file) => Read(file).Min(one => one.End);

    /// <summary>Returns from when all certificates of a chain are valid.</summary>
    public static DateTimeOffset? StartOfChain(string file) => Read(file).Max(one => one.Start);

    /// <summary>A list of trusted CAs can contain old ones that nobody uses. It is useless when the last one has expired.</summary>
    public static DateTimeOffset? OfAuthorities(string file) => Read(file).Max(one => one.End);

    /// <summary>Does the same as <see cref="OfAuthorities"/> for PEM text.</summary>
    public static DateTimeOffset? OfAuthoritiesText(string pem) => Parse(() => pem).Max(one => one.End);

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

    private static Validity[] Read(string file) => Parse(() => new FileInfo(file).Length <= MaxFileBytes ? SavedText.ReadPemFile(file) : "");

    private static Validity[] Parse(Func<string> pem)
    {
        var all = new X509Certificate2Collection();
        try
        {
            var text = pem();
            if (Parsed.Count > MaxParsed)
            {
                Parsed.Clear();
            }

            return Parsed.GetOrAdd(Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text))), _ =>
            {
                all.ImportFromPem(text);
                return [.. all.Select(one => new Validity(one.NotBefore.ToUniversalTime(), EndOf(one)))];
            });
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

    private sealed record Validity(DateTimeOffset? Start, DateTimeOffset? End);
}
