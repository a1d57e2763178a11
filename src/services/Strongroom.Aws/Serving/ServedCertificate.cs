using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using TlsContext = Strongroom.Tls.TlsContext;

namespace Strongroom.Aws.Serving;

/// <summary>
/// The server's certificate. It is read again when its files have changed. Administrators replace the files one after the other, so the old
/// certificate is used until the new files are usable.
/// </summary>
/// <param name="certificate">PEM file of the certificate and the intermediate certificates</param>
/// <param name="key">PEM file of its private key</param>
public sealed class ServedCertificate(string certificate, string key, ILogger log)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    // Guards the fields below.
    private readonly Lock _reading = new();
    private SslStreamCertificateContext? _served;
    private ((DateTime, long), (DateTime, long)) _servedFiles;
    private string? _loggedCause;

    /// <exception cref="CryptographicException">The files are unusable, and no earlier certificate is loaded.</exception>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_reading)
            {
                try
                {
                    var files = (ReadFileStamp(certificate), ReadFileStamp(key));
                    if (_served is null || _servedFiles != files)
                    {
                        _served = Read();
                        _servedFiles = files;
                    }

                    _loggedCause = null;
                    return _served;
                }
                catch (Exception unusable)
                    when (unusable is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException or NotSupportedException)
                {
                    return KeepOldOrThrow(unusable);
                }
            }
        }
    }

    /// <summary>Like <see cref="Current"/>, for an optional certificate. Null if it is missing or unusable.</summary>
    public SslStreamCertificateContext? Find()
    {
        try
        {
            return File.Exists(certificate) ? Current : null;
        }
        catch (CryptographicException unusable)
        {
            if (Interlocked.Exchange(ref _loggedCause, unusable.Message) != unusable.Message)
            {
                log.RenewalRefused(unusable.Message);
            }

            return null;
        }
    }

    /// <exception cref="CryptographicException">A server could not use the files.</exception>
    public static void Check(string certificate, string key) => _ = new ServedCertificate(certificate, key, NullLogger.Instance).Current;

    private SslStreamCertificateContext KeepOldOrThrow(Exception unusable)
    {
        var cause = $"The certificate {certificate} with the key {key} can't be used: {unusable.Message}";
        var old = _served ?? throw new CryptographicException(cause, unusable);
        if (_loggedCause != cause)
        {
            _loggedCause = cause;
            log.RenewalRefused(cause);
        }

        return old;
    }

    private SslStreamCertificateContext Read()
    {
        var pem = Files.SavedText.ReadPemFile(certificate);
        var leaf = X509Certificate2.CreateFromPem(pem, Files.SavedText.ReadPemFile(key));
        if (leaf.Extensions.OfType<X509EnhancedKeyUsageExtension>().Any(usages => usages.EnhancedKeyUsages[ServerAuthentication] is null))
        {
            throw new CryptographicException("Its extended key usage lacks serverAuth. Use a certificate for TLS servers.");
        }

        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        var context = Files.CertificateContext.Create(leaf, chain);

        // Only tests whether libssl accepts the certificate. It is stricter than .NET, for example about short keys.
        using var trial = new TlsContext(leaf, context.IntermediateCertificates, new());
        return context;
    }

    // Returns default for a missing file. Follows links, because Kubernetes renews files behind an unchanged link.
    private static (DateTime Written, long Length) ReadFileStamp(string path)
    {
        var named = new FileInfo(path);
        var linkTarget = named.Exists ? named.ResolveLinkTarget(returnFinalTarget: true) : null;
        return (linkTarget ?? named) is FileInfo { Exists: true } file ? (file.LastWriteTimeUtc, file.Length) : default;
    }
}
