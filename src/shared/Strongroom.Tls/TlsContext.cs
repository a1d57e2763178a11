using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using static Strongroom.Tls.LibSsl;

namespace Strongroom.Tls;

/// <summary>An SSL_CTX with a server's certificate. Its sessions clear decrypted data in libssl's buffer once it is read.</summary>
public sealed unsafe class TlsContext : SafeHandle
{
    private const int SetReadAhead = 41;
    private const int SetSessionCacheMode = 44;
    private const int AddChainCertificate = 89;
    private const int SetGroups = 92;
    private const int SetMinimumVersion = 123;
    private const int GetMinimumVersion = 130;
    private const int Tls12 = 0x0303;
    private const int Tls13 = 0x0304;
    private const int ProtocolChosen = 0;
    private const int FatalAlert = 2;
    internal const int VerifyPeer = 1;
    internal const int FailWithoutCertificate = 2;
    private const ulong CleansePlaintext = 1 << 1;
    private const ulong IgnoreUnexpectedEnd = 1 << 7;
    private const ulong NoTicket = 1 << 14;
    private const ulong PreferServersCiphers = 1 << 22;
    private const ulong NoRenegotiation = 1 << 30;

    // X509_V_ERR_APPLICATION_VERIFICATION. libssl sends the alert handshake_failure for it, which AWS's test client expects.
    private const int Refused = 50;

    private const int MaxCertificates = 10;

    // Verify runs inside SSL_accept, so the thread that does the handshake finds the cause here.
    [ThreadStatic]
    private static string? _refusal;

    private GCHandle<TlsOptions> _options;

    /// <exception cref="CryptographicException">libssl does not accept the certificate or its key.</exception>
    public TlsContext(X509Certificate2 certificate, IEnumerable<X509Certificate2> intermediates, TlsOptions options)
        : base(0, ownsHandle: true)
    {
        SetHandle(SSL_CTX_new(TLS_server_method()));
        ThrowUnlessDone(!IsInvalid, "a new context");
        _options = new GCHandle<TlsOptions>(options);
        var ciphers = options.AllowsTls12 ? SelectTls12Ciphers() : "";

        // The new context has the MinProtocol of the host's openssl.cnf. Raise that minimum, but never lower it.
        var minimum = Math.Max(SSL_CTX_ctrl(this, GetMinimumVersion, 0, 0), ciphers.Length > 0 ? Tls12 : Tls13);
        ThrowUnlessDone(SSL_CTX_ctrl(this, SetMinimumVersion, minimum, 0) == 1, "the versions of TLS");
        ThrowUnlessDone(ciphers.Length == 0 || SSL_CTX_set_cipher_list(this, ciphers) == 1, "the ciphers");
        if (options.OffersOnlyApproved)
        {
            // The ciphers of TLS 1.2 are approved already.
            ThrowUnlessDone(SSL_CTX_set_ciphersuites(this, "TLS_AES_256_GCM_SHA384:TLS_AES_128_GCM_SHA256") == 1, "the approved ciphers");
            ThrowUnlessDone(SSL_CTX_ctrl(this, SetGroups, 0, "P-256:P-384:P-521") == 1, "the approved curves");
        }

        _ = SSL_CTX_ctrl(this, SetSessionCacheMode, 0, 0);
        var ticketOption = options.AllowsResumption ? 0 : NoTicket;
        _ = SSL_CTX_set_options(this, CleansePlaintext | IgnoreUnexpectedEnd | PreferServersCiphers | NoRenegotiation | ticketOption);
        _ = SSL_CTX_set_num_tickets(this, options.AllowsResumption ? 1u : 0);
        _ = SSL_CTX_ctrl(this, SetReadAhead, 1, 0);
        if (options.Protocol is not null)
        {
            SSL_CTX_set_alpn_select_cb(this, &ChooseProtocol, GCHandle<TlsOptions>.ToIntPtr(_options));
        }

        SSL_CTX_set_verify(this, options.RefuseClient is null ? 0 : VerifyPeer | FailWithoutCertificate, 0);
        SSL_CTX_set_cert_verify_callback(this, &VerifyClient, GCHandle<TlsOptions>.ToIntPtr(_options));
        UseCertificatesAndKey(certificate, intermediates);
    }

    public override bool IsInvalid => handle == 0;

    internal TlsOptions Options => _options.Target;

    /// <summary>Adds a certificate with another type of key, before the first session. libssl chooses one that the client supports.</summary>
    public void AddCertificate(X509Certificate2 certificate) => UseCertificatesAndKey(certificate, []);

    /// <summary>Returns why <see cref="TlsOptions.RefuseClient"/> has just refused a client on this thread, or null.</summary>
    internal static string? TakeRefusal() => Interlocked.Exchange(ref _refusal, null);

    protected override bool ReleaseHandle()
    {
        SSL_CTX_free(handle);
        _options.Dispose();
        return true;
    }

    private static void ThrowUnlessDone(bool isDone, string what)
    {
        if (!isDone)
        {
            throw new CryptographicException($"libssl refused {what}: {TakeReason()}.");
        }
    }

    // Replaces libssl's check of the chain: 1 accepts, 0 refuses. libssl still checks the client's proof of its key.
    [UnmanagedCallersOnly]
    private static int VerifyClient(nint store, nint options)
    {
        X509_STORE_CTX_set_error(store, Refused); // stays unless the client is accepted below
        try
        {
            var findRefusal = GCHandle<TlsOptions>.FromIntPtr(options).Target.RefuseClient;
            _refusal = findRefusal?.Invoke(Encode(X509_STORE_CTX_get0_cert(store), X509_STORE_CTX_get0_untrusted(store)));
            if (_refusal is not null)
            {
                return 0;
            }

            X509_STORE_CTX_set_error(store, 0);
            return 1;
        }
        catch (Exception)
        {
            // An exception that reaches libssl would end the process.
            return 0;
        }
    }

    // The ALPN callback. Each offered name has its length in front. libssl has checked these lengths.
    [UnmanagedCallersOnly]
    private static int ChooseProtocol(nint ssl, byte** chosen, byte* chosenLength, byte* offered, uint offeredLength, nint options)
    {
        for (var entry = offered; entry < offered + offeredLength; entry += 1 + *entry)
        {
            var name = new ReadOnlySpan<byte>(entry + 1, *entry);
            if (Ascii.Equals(name, GCHandle<TlsOptions>.FromIntPtr(options).Target.Protocol))
            {
                *chosen = entry + 1;
                *chosenLength = *entry;
                return ProtocolChosen;
            }
        }

        return FatalAlert;
    }

    /// <summary>Returns a client's certificate in DER, followed by at most MaxCertificates of its chain.</summary>
    internal static byte[][] Encode(nint leaf, nint chain)
    {
        var indexes = Enumerable.Range(0, Math.Clamp(OPENSSL_sk_num(chain), 0, MaxCertificates));
        return [Encode(leaf), .. indexes.Select(index => Encode(OPENSSL_sk_value(chain, index)))];
    }

    private static byte[] Encode(nint certificate)
    {
        var encoded = new byte[i2d_X509(certificate, null)];
        fixed (byte* start = encoded)
        {
            var next = start; // i2d_X509 advances this pointer
            ThrowUnlessDone(i2d_X509(certificate, &next) == encoded.Length, "a client's certificate");
        }

        return encoded;
    }

    // Returns those ciphers of the host's openssl.cnf that .NET also enables by default.
    private string SelectTls12Ciphers()
    {
        var configured = SSL_CTX_get_ciphers(this);
        var names = Enumerable
            .Range(0, OPENSSL_sk_num(configured))
            .Select(at => Marshal.PtrToStringUTF8(SSL_CIPHER_get_name(OPENSSL_sk_value(configured, at)))!);
        return string.Join(':', names.Where(name => name.Split('-') is ["ECDHE", "ECDSA" or "RSA", "AES128" or "AES256", .., "SHA256" or "SHA384"]));
    }

    private void UseCertificatesAndKey(X509Certificate2 certificate, IEnumerable<X509Certificate2> intermediates)
    {
        var der = certificate.RawDataMemory.Span;
        fixed (byte* start = der)
        {
            ThrowUnlessDone(SSL_CTX_use_certificate_ASN1(this, der.Length, start) == 1, "the server's certificate");
        }

        foreach (var intermediate in intermediates)
        {
            fixed (byte* start = intermediate.RawDataMemory.Span)
            {
                var next = start; // d2i_X509 advances this pointer
                var parsed = d2i_X509(0, &next, intermediate.RawDataMemory.Length);
                var isAdded = parsed != 0 && SSL_CTX_ctrl(this, AddChainCertificate, 1, parsed) == 1;
                X509_free(parsed);
                ThrowUnlessDone(isAdded, "an intermediate certificate");
            }
        }

        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();

        // Pass libssl a handle, so that the key is never exported from libcrypto.
        using var native = key switch
        {
            RSAOpenSsl rsa => rsa.DuplicateKeyHandle(),
            ECDsaOpenSsl ec => ec.DuplicateKeyHandle(),
            _ => throw new CryptographicException("The server's key is neither an RSA nor an EC key."),
        };
        ThrowUnlessDone(SSL_CTX_use_PrivateKey(this, native) == 1, "the server's key");
    }
}
