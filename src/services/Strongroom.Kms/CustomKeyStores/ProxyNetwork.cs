using System.Net;
using System.Net.Security;
using Strongroom.Files;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>How to reach external key store proxies.</summary>
/// <param name="Addresses">The addresses of certain proxies, by host name. All other proxies are reached by DNS and port 443.</param>
/// <param name="Authorities">The PEM file with the CAs that certify proxies. Null means the CAs of this machine.</param>
public sealed record ProxyNetwork(IReadOnlyDictionary<string, IPEndPoint> Addresses, string? Authorities)
{
    public static ProxyNetwork Default { get; } = new(new Dictionary<string, IPEndPoint>(), Authorities: null);

    /// <summary>The PEM files of the client certificate chain and its key, for proxies that ask. Null if none.</summary>
    public (string Certificate, string Key)? Client { get; init; }

    /// <summary>The time limit for a request, from the connection to the answer. The default is the limit of AWS KMS.</summary>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromMilliseconds(250);

    internal SocketsHttpHandler CreateHandler()
    {
        if (Authorities is null)
        {
            _ = MachineCas.Policy(); // Loads the machine's CAs now, or the first request could exceed its time limit.
        }

        var handler = new Outgoing
        {
            ReadTls = ReadTls,
            Redirect = place => Addresses.TryGetValue(place.Host, out var known) ? new(known.Address.ToString(), known.Port) : place,
        }.CreateHandler();
        handler.PooledConnectionIdleTimeout = TimeSpan.FromMinutes(5);
        handler.PooledConnectionLifetime = TimeSpan.FromHours(1);
        handler.UseCookies = false;
        handler.MaxResponseHeadersLength = 16; // KiB
        return handler;
    }

    private SslClientAuthenticationOptions ReadTls() =>
        new()
        {
            CertificateChainPolicy = Authorities is null ? null : PrivateCa.Policy(SavedText.ReadPemFile(Authorities)),
            ClientCertificateContext = Client is { } files ? ClientCertificateFiles.Read(files.Certificate, files.Key) : null,
        };
}
