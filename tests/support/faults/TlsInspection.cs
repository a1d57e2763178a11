using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Faults;

/// <summary>
/// Ends TLS in the middle of a <see cref="NetworkPath"/> to an HSM and records the decrypted frames. It has its own certificate, which the client's
/// configuration must name.
/// </summary>
internal sealed class TlsInspection : IDisposable
{
    private static readonly SslApplicationProtocol Alpn = new("strongroom/1");

    private readonly MemoryStream _frames = new();
    private readonly X509Certificate2 _certificate;
    private readonly string _pin;

    /// <param name="pin">SHA-256 of the cluster's key</param>
    public TlsInspection(string pin)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=between", key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions = { new X509BasicConstraintsExtension(true, false, 0, true) },
        };
        using var made = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        (_pin, _certificate) = (pin, X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null));
    }

    public string CertificatePem => _certificate.ExportCertificatePem();

    public string KeySha256 => KeyOf(_certificate);

    /// <summary>Everything that went through so far, in both directions.</summary>
    public byte[] Frames
    {
        get
        {
            lock (_frames)
            {
                return _frames.ToArray();
            }
        }
    }

    public void Record(ReadOnlySpan<byte> data)
    {
        lock (_frames)
        {
            _frames.Write(data);
        }
    }

    /// <summary>Performs both handshakes.</summary>
    /// <returns>the decrypted streams to the client and to the HSM</returns>
    public async Task<(Stream Client, Stream Hsm)> OpenAsync(NetworkStream client, NetworkStream hsm, CancellationToken cancel)
    {
        var near = new SslStream(client);
        var far = new SslStream(hsm, false, (_, certificate, _, _) => certificate is X509Certificate2 shown && KeyOf(shown) == _pin);
        await far.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "strongroom",
                EnabledSslProtocols = SslProtocols.Tls13,
                ApplicationProtocols = [Alpn],
            },
            cancel
        );
        await near.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = _certificate, ApplicationProtocols = [Alpn] }, cancel);
        return (near, far);
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _frames.Dispose();
    }

    private static string KeyOf(X509Certificate2 certificate) => Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
}
