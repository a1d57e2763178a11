using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Checks the certificates of clients. The HSM requests client certificates while the cluster has a trust anchor. A certificate that is not
/// valid under any trust anchor is treated as missing. While the cluster enforces mTLS, clients without a valid certificate are refused.
/// When the trust anchors or the enforcement change, connections that would now be refused are ended.
/// </summary>
internal sealed class ClientTrust : IDisposable
{
    private readonly Module _module;
    private readonly TimeProvider _clock;

    // The open connections. The object is also the lock for itself.
    private readonly HashSet<DataConnection> _open = [];

    public ClientTrust(Module module, TimeProvider clock)
    {
        (_module, _clock) = (module, clock);
        _module.Mtls.Changed += ReviewSoon;
    }

    /// <summary>
    /// Returns the listener's TLS options for one handshake. The handshake stores the result of the check in <paramref name="client"/>.
    /// </summary>
    public SslServerAuthenticationOptions For(SslServerAuthenticationOptions options, ClientIdentity client)
    {
        if (!_module.Mtls.HasAnchors)
        {
            return options;
        }

        return new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = options.EnabledSslProtocols,
            ServerCertificateContext = options.ServerCertificateContext,
            ApplicationProtocols = options.ApplicationProtocols,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            ClientCertificateRequired = true,

            // The HSM does not request a certificate when a TLS session is resumed. So a client that first connected before there was a
            // trust anchor would never be checked.
            AllowTlsResume = false,

            // Do not download certificates from addresses that an unknown client's certificate contains.
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
            },
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                client.Anchor = certificate is X509Certificate2 shown ? AnchorOf(shown, chain) : null;
                client.IsHsm =
                    client.Anchor is null && certificate is X509Certificate2 other && HasKeyOf(other, options.ServerCertificateContext!.TargetCertificate);
                return client.Anchor is not null || client.IsHsm || !_module.Mtls.IsEnforced;
            },
        };
    }

    /// <summary>
    /// Adds a connection. If the trust anchors or the enforcement changed during its handshake so that it would now be refused, it is ended
    /// at once.
    /// </summary>
    public void Add(DataConnection connection)
    {
        lock (_open)
        {
            _open.Add(connection);
        }

        Review(connection);
    }

    public void Remove(DataConnection connection)
    {
        lock (_open)
        {
            _open.Remove(connection);
        }
    }

    public void Dispose() => _module.Mtls.Changed -= ReviewSoon;

    private static bool HasKeyOf(X509Certificate2 one, X509Certificate2 other) =>
        one.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(other.PublicKey.ExportSubjectPublicKeyInfo());

    private ClientTrustAnchor? AnchorOf(X509Certificate2 certificate, X509Chain? presented)
    {
        foreach (var anchor in _module.Mtls.Anchors)
        {
            if (Holds(certificate, presented?.ChainPolicy.ExtraStore, anchor))
            {
                return anchor;
            }
        }

        return null;
    }

    // Checks the path as in RFC 5280 6.1, for client authentication. The path must contain the first certificate of the trust anchor, which
    // is the issuing CA.
    private bool Holds(X509Certificate2 certificate, X509Certificate2Collection? intermediates, ClientTrustAnchor anchor)
    {
        X509Certificate2Collection authorities;
        try
        {
            authorities = Identity.CustomerCa.Read(anchor.Certificates);
        }
        catch (IdentityException)
        {
            // The trust anchor was checked when it was registered. If a later version can't read it, it accepts no clients.
            return false;
        }

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(authorities[^1]);
        chain.ChainPolicy.ExtraStore.AddRange(authorities);
        if (intermediates is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        }

        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ApplicationPolicy.Add(new System.Security.Cryptography.Oid("1.3.6.1.5.5.7.3.2"));
        chain.ChainPolicy.VerificationTime = _clock.GetUtcNow().UtcDateTime;
        return chain.Build(certificate)
            && chain.ChainElements.Skip(1).Any(element => element.Certificate.RawDataMemory.Span.SequenceEqual(authorities[0].RawDataMemory.Span));
    }

    // Run this in the background, because the code that processes changes of the store must not wait for connections to end.
    private void ReviewSoon() =>
        Task.Run(() =>
        {
            DataConnection[] open;
            lock (_open)
            {
                open = [.. _open];
            }

            Array.ForEach(open, Review);
        });

    private void Review(DataConnection connection)
    {
        var anchor = connection.ClientAnchor;
        if (anchor is not null ? !_module.Mtls.Anchors.Contains(anchor) : _module.Mtls.IsEnforced && !connection.IsHsm)
        {
            connection.End(
                anchor is not null
                    ? "its client's trust anchor was deregistered"
                    : "the cluster enforces mTLS, and the client presented no certificate under a registered trust anchor"
            );
        }
    }
}
