using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Aws.Serving;

/// <summary>
/// The server's certificate. It is read again when its files have changed. Administrators replace the files one after the other, so the old
/// certificate is used until certificate and key match.
/// </summary>
/// <param name="certificate">PEM file of the certificate and the intermediate certificates</param>
/// <param name="key">PEM file of its private key</param>
public sealed class ServedCertificate(string certificate, string key)
{
    private readonly Lock _reading = new();

    // Written under _reading.
    private Served? _served;

    /// <summary>Returns the certificate for a new connection.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_reading)
            {
                var files = (StateOf(certificate), StateOf(key));
                if (_served is null || _served.Files != files)
                {
                    _served = Read(files) ?? _served!;
                }

                return _served.Context;
            }
        }
    }

    private Served? Read(((DateTime, long), (DateTime, long)) files)
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificate);
            return new Served(SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(certificate, key), chain, offline: true), files);
        }
        catch (Exception unfinished)
            when (_served is not null && unfinished is (IOException or UnauthorizedAccessException or CryptographicException or ArgumentException))
        {
            return null;
        }
    }

    // Kubernetes renews a certificate behind a link that does not change.
    private static (DateTime Written, long Length) StateOf(string path) =>
        new FileInfo(path) is { Exists: true } named && (named.ResolveLinkTarget(returnFinalTarget: true) ?? named) is FileInfo { Exists: true } file
            ? (file.LastWriteTimeUtc, file.Length)
            : default;

    private sealed record Served(SslStreamCertificateContext Context, ((DateTime, long), (DateTime, long)) Files);
}
