using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Strongroom.Xks.Tls.LibSsl;

namespace Strongroom.Xks.Tls;

/// <summary>An SSL_CTX for TLS 1.2 and 1.3 with one server certificate. It requires a client certificate in every handshake.</summary>
internal sealed unsafe class TlsContext : SafeHandle
{
    private const int SetSessionCacheMode = 44,
        AddChainCertificate = 89,
        SetMinimumVersion = 123,
        Tls12 = 0x0303;
    private const int VerifyPeer = 1,
        FailWithoutCertificate = 2;
    private const ulong NoTicket = 1 << 14,
        PreferServersCiphers = 1 << 22,
        NoRenegotiation = 1 << 30;

    // X509_V_ERR_APPLICATION_VERIFICATION. libssl sends the alert handshake_failure for it, which AWS's test client expects.
    private const int Refused = 50;

    // For TLS 1.2; .NET's own default has the same ciphers.
    private const string Ciphers = "ECDHE+AESGCM:ECDHE+AES+SHA384:ECDHE+AES+SHA256";
    private const int MaxCertificates = 10;

    private GCHandle<ClientCheck> _check;

    /// <exception cref="CryptographicException">libssl does not accept the certificate or its key.</exception>
    public TlsContext(SslStreamCertificateContext certificate, ClientCheck check)
        : base(0, ownsHandle: true)
    {
        SetHandle(SSL_CTX_new(TLS_server_method()));
        Must(!IsInvalid, "a new context");
        _check = new GCHandle<ClientCheck>(check);
        Must(SSL_CTX_ctrl(this, SetMinimumVersion, Tls12, 0) == 1 && SSL_CTX_set_cipher_list(this, Ciphers) == 1, "versions and ciphers");

        // A resumed session would skip the check of the client's certificate.
        _ = SSL_CTX_ctrl(this, SetSessionCacheMode, 0, 0);
        _ = SSL_CTX_set_options(this, NoTicket | PreferServersCiphers | NoRenegotiation);
        _ = SSL_CTX_set_num_tickets(this, 0);
        SSL_CTX_set_verify(this, VerifyPeer | FailWithoutCertificate, 0);
        SSL_CTX_set_cert_verify_callback(this, &Verify, GCHandle<ClientCheck>.ToIntPtr(_check));
        UseCertificates(certificate);
        UseKey(certificate.TargetCertificate);
    }

    public override bool IsInvalid => handle == 0;

    protected override bool ReleaseHandle()
    {
        SSL_CTX_free(handle);
        _check.Dispose();
        return true;
    }

    private static void Must(bool isDone, string what)
    {
        if (!isDone)
        {
            ERR_clear_error();
            throw new CryptographicException($"libssl refused {what}.");
        }
    }

    // libssl calls this instead of its own check of the chain. It checks the client's proof of its key itself.
    [UnmanagedCallersOnly]
    private static int Verify(nint store, nint check)
    {
        X509_STORE_CTX_set_error(store, Refused);
        try
        {
            var others = X509_STORE_CTX_get0_untrusted(store);
            var sent = Enumerable.Range(0, Math.Clamp(OPENSSL_sk_num(others), 0, MaxCertificates)).Select(index => OPENSSL_sk_value(others, index));
            if (!GCHandle<ClientCheck>.FromIntPtr(check).Target.Accepts([.. sent.Prepend(X509_STORE_CTX_get0_cert(store)).Select(Encode)]))
            {
                return 0;
            }

            X509_STORE_CTX_set_error(store, 0);
            return 1;
        }
#pragma warning disable CA1031 // An exception that reaches libssl would end the process.
        catch (Exception)
#pragma warning restore CA1031
        {
            return 0;
        }
    }

    private static byte[] Encode(nint certificate)
    {
        var encoded = new byte[i2d_X509(certificate, null)];
        fixed (byte* start = encoded)
        {
            var next = start;
            Must(i2d_X509(certificate, &next) == encoded.Length, "a client's certificate");
        }

        return encoded;
    }

    private void UseCertificates(SslStreamCertificateContext certificate)
    {
        var own = certificate.TargetCertificate.RawDataMemory.Span;
        fixed (byte* start = own)
        {
            Must(SSL_CTX_use_certificate_ASN1(this, own.Length, start) == 1, "the server's certificate");
        }

        foreach (var intermediate in certificate.IntermediateCertificates)
        {
            fixed (byte* start = intermediate.RawDataMemory.Span)
            {
                var next = start;
                var read = d2i_X509(0, &next, intermediate.RawDataMemory.Length);
                var isAdded = read != 0 && SSL_CTX_ctrl(this, AddChainCertificate, 1, read) == 1;
                X509_free(read);
                Must(isAdded, "an intermediate certificate");
            }
        }
    }

    private void UseKey(X509Certificate2 certificate)
    {
        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();
        var encoded = key?.ExportPkcs8PrivateKey() ?? throw new CryptographicException("The server's key is neither an RSA nor an EC key.");
        fixed (byte* start = encoded)
        {
            var next = start;
            var read = d2i_AutoPrivateKey(0, &next, encoded.Length);
            CryptographicOperations.ZeroMemory(encoded);
            var isUsed = read != 0 && SSL_CTX_use_PrivateKey(this, read) == 1;
            EVP_PKEY_free(read);
            Must(isUsed, "the server's key");
        }
    }
}
