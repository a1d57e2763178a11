using System.Diagnostics;
using System.Net.Security;
using Strongroom.Tls;
using TlsContext = Strongroom.Tls.TlsContext;

namespace Strongroom.Aws.Tls;

/// <summary>The context of libssl that the connections of one listener share. It is replaced when the certificate is renewed.</summary>
/// <param name="certificate">Called for each connection. Returns the same object until the certificate is renewed.</param>
/// <param name="second">The same for an optional certificate with another type of key.</param>
/// <exception cref="System.Security.Cryptography.CryptographicException">The certificate or its key can't be used.</exception>
public sealed class ServedContext(Func<SslStreamCertificateContext> certificate, TlsOptions options, Func<SslStreamCertificateContext?>? second = null)
{
    // Replaced as a whole. The garbage collector frees the old context after its last connection has ended.
    private volatile Served _served = Load(certificate(), second?.Invoke(), options);

    /// <summary>A context's ticket key can decrypt recorded sessions of TLS 1.2, so a context is replaced at this age.</summary>
    internal TimeSpan Lifetime { get; set; } = TimeSpan.FromHours(1);

    public TlsContext Current
    {
        get
        {
            var current = certificate();
            var currentSecond = second?.Invoke();
            var served = _served;
            if (served.Certificate != current || served.Second != currentSecond || Stopwatch.GetElapsedTime(served.LoadedAt) > Lifetime)
            {
                served = Load(current, currentSecond, options);
                _served = served;
            }

            return served.Context;
        }
    }

    private static Served Load(SslStreamCertificateContext certificate, SslStreamCertificateContext? second, TlsOptions options)
    {
        var context = new TlsContext(certificate.TargetCertificate, certificate.IntermediateCertificates, options);
        if (second is not null)
        {
            context.AddCertificate(second.TargetCertificate);
        }

        return new Served(certificate, second, context, Stopwatch.GetTimestamp());
    }

    private sealed record Served(SslStreamCertificateContext Certificate, SslStreamCertificateContext? Second, TlsContext Context, long LoadedAt);
}
