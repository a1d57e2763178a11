using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;
using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Connections;
using Strongroom.Tls;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Checks the certificates of clients. The HSM requests client certificates while the cluster has a trust anchor. A certificate that is not
/// valid under any trust anchor is treated as missing. While the cluster enforces mTLS, clients without a valid certificate are refused.
/// When the trust anchors, the enforcement or the settings change, connections that would now be refused are ended.
/// </summary>
internal sealed class ClientTrust : IDisposable
{
    private readonly Module _module;
    private readonly TimeProvider _clock;

    // The open connections. The object is also the lock for itself.
    private readonly HashSet<DataConnection> _open = [];

    public ClientTrust(Module module, TimeProvider clock)
    {
        _module = module;
        _clock = clock;
        _module.Mtls.Changed += RecheckConnections;
        _module.Cluster.SettingsChanged += RecheckConnections;
    }

    public bool AsksForCertificate => _module.Mtls.HasAnchors;

    /// <summary>Finds the trust anchor of a client's certificate, or recognises the client as another HSM.</summary>
    /// <param name="sentCertificates">The certificates of the handshake in DER. The client's own is the first.</param>
    /// <param name="clusterKey">The SubjectPublicKeyInfo of the cluster's certificate.</param>
    /// <exception cref="TlsException">The client is refused.</exception>
    public ClientIdentity Identify(byte[][] sentCertificates, ReadOnlySpan<byte> clusterKey)
    {
        var client = default(ClientIdentity);
        var faults = new List<(bool IsOfOtherCa, string Text)>();
        var certificates = new X509Certificate2Collection();
        try
        {
            Array.ForEach(sentCertificates, encoded => certificates.Add(X509CertificateLoader.LoadCertificate(encoded)));
            if (certificates is [var leaf, ..])
            {
                // IsValidUnder adds a fault for each anchor that does not fit.
                var anchor = _module.Mtls.Anchors.FirstOrDefault(anchor => IsValidUnder(leaf, certificates, anchor, faults));
                client = new(anchor, IsHsm: anchor is null && clusterKey.SequenceEqual(leaf.PublicKey.ExportSubjectPublicKeyInfo()));
            }
        }
        catch (CryptographicException)
        {
            faults.Add((IsOfOtherCa: false, "the client certificate can't be read"));
        }
        finally
        {
            certificates.ToList().ForEach(certificate => certificate.Dispose());
        }

        if (client.Anchor is not null || client.IsHsm || !_module.Mtls.IsEnforced)
        {
            return client;
        }

        // Prefer a fault from the client's own CA, because it explains more than a mismatch with another CA.
        var likeliestFault = faults.OrderBy(fault => fault.IsOfOtherCa).FirstOrDefault().Text;
        throw new TlsException(likeliestFault ?? "the cluster enforces mTLS, and the client sent no certificate");
    }

    /// <summary>Adds a connection, and checks it again: mTLS settings may have changed during its handshake.</summary>
    public void Add(DataConnection connection)
    {
        lock (_open)
        {
            _open.Add(connection);
        }

        EndIfRefused(connection);
    }

    public void Remove(DataConnection connection)
    {
        lock (_open)
        {
            _open.Remove(connection);
        }
    }

    public void Dispose()
    {
        _module.Mtls.Changed -= RecheckConnections;
        _module.Cluster.SettingsChanged -= RecheckConnections;
    }

    // Checks the path as in RFC 5280 6.1, for client authentication. The path must contain the first certificate of the trust anchor, which
    // is the issuing CA. If the check fails, the reason is added to the faults.
    private bool IsValidUnder(
        X509Certificate2 certificate,
        X509Certificate2Collection intermediates,
        ClientTrustAnchor anchor,
        List<(bool IsOfOtherCa, string Text)> faults
    )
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

        using var chain = Identity.CustomerCa.CreateOfflineChain(authorities[^1]);
        chain.ChainPolicy.ExtraStore.AddRange(authorities);
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.2")); // id-kp-clientAuth
        chain.ChainPolicy.VerificationTime = _clock.GetUtcNow().UtcDateTime;
        var isValid = chain.Build(certificate);
        var isOfAnchor = chain.ChainElements.Skip(1).Any(element => element.Certificate.RawDataMemory.Span.SequenceEqual(authorities[0].RawDataMemory.Span));
        if (!isValid || !isOfAnchor)
        {
            faults.Add((!isOfAnchor, CertificateFault.Describe(certificate, chain)));
        }

        return isValid && isOfAnchor;
    }

    // Run this in the background, because the code that processes changes of the store must not wait for connections to end.
    private void RecheckConnections() =>
        Task.Run(() =>
        {
            DataConnection[] open;
            lock (_open)
            {
                open = [.. _open];
            }

            Array.ForEach(open, EndIfRefused);
        });

    private void EndIfRefused(DataConnection connection)
    {
        var anchor = connection.ClientAnchor;
        if (connection.UsesLocalSocket && !_module.Cluster.AllowsLocalSocket)
        {
            connection.End(LocalSockets.Forbidden.Text);
        }
        else if (anchor is not null && !_module.Mtls.Anchors.Contains(anchor))
        {
            connection.End("its client's trust anchor was deregistered");
        }
        else if (anchor is null && _module.Mtls.IsEnforced && !connection.IsHsm)
        {
            connection.End("the cluster enforces mTLS, and the client presented no certificate under a registered trust anchor");
        }
    }
}
