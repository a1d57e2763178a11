using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Hsm.Membership;
using Strongroom.Store;

namespace Strongroom.HsmHost.Identity;

// Replaces the cluster's certificate and its key pair for TLS. The record in the store is authoritative. The files of this HSM are copies
// of it.
internal sealed partial class ClusterIdentity
{
    private const string RenewalItem = "cluster-renewal.sealed";

    // Former keys. They are disposed only when this object is disposed, because another thread may still be signing with them. Guarded by
    // the lock.
    private readonly List<ClusterTlsKey> _replacedKeys = [];

    /// <summary>
    /// Installs a certificate that the customer's CA has signed for the cluster's present or next key.
    /// The files are prepared before the certificate is published in the store, so a full disk changes nothing.
    /// If the HSM crashes while it replaces the files, its next start completes the change.
    /// </summary>
    /// <param name="nextKey">The cluster's next key from <see cref="SealNextTlsKey"/>. Null if there is none.</param>
    /// <param name="publish">Stores the certificate, the CA, and the next key if the certificate is for it.</param>
    /// <exception cref="IdentityException">A certificate breaks a rule. Nothing is changed.</exception>
    public async ValueTask<Outcome> InstallAsync(
        string certificatePem,
        string trustAnchorPem,
        ReadOnlyMemory<byte>? nextKey,
        HardwareIdentity identity,
        DateTimeOffset now,
        Func<string, string, ReadOnlyMemory<byte>?, ValueTask<Outcome>> publish
    )
    {
        using var certificate = Pem.OneCertificate(certificatePem, "the signed certificate");
        var isForNextKey = !_tlsKey.IsKeyOf(certificate);
        if (isForNextKey && (nextKey is not { } next || !IsForKey(certificate, next)))
        {
            throw new IdentityException("the signed certificate's public key is not the one of this cluster's CSR");
        }

        var anchors = CustomerCa.Read(trustAnchorPem);
        CustomerCa.RequireValidChain(certificate, anchors, now);
        var anchorPem = string.Concat(anchors.Select(Pem.Certificate));
        var installed = new ClusterCertificate(isForNextKey ? nextKey!.Value : default, Pem.Certificate(certificate), anchorPem);
        lock (_changing)
        {
            PrepareRenewal(installed, identity, now)?.Dispose(); // The new key is opened again after publishing.
        }

        var published = await publish(installed.Certificate, installed.CustomerCa, isForNextKey ? nextKey : null);
        if (!published.IsOk)
        {
            lock (_changing)
            {
                _state.Remove(RenewalItem);
            }

            return published;
        }

        Fault.Point("renewal.written");
        AdoptIfChanged(installed, identity, now);
        return published;
    }

    /// <summary>Installs the certificate and the key from the store, if they differ from this HSM's copy.</summary>
    /// <returns>Whether they differed.</returns>
    public bool AdoptIfChanged(ClusterCertificate stored, HardwareIdentity identity, DateTimeOffset now)
    {
        lock (_changing)
        {
            var hasChanged = stored.Certificate.Length > 0 && (stored.Certificate != Certificate || stored.CustomerCa != Anchor);
            if (hasChanged)
            {
                var newKey = PrepareRenewal(stored, identity, now); // Writes RenewalItem.
                ApplyPendingRenewal(_state, _root);
                if (newKey is not null)
                {
                    _replacedKeys.Add(_tlsKey);
                    _tlsKey = newKey;
                }

                WriteCreationItem();
            }

            _state.Remove(RenewalItem);
            return hasChanged;
        }
    }

    /// <summary>Encrypts the cluster's private key for TLS under the cluster key, for the store.</summary>
    public byte[] SealTlsKey() => _tlsKey.Seal(Keys);

    /// <summary>Generates the cluster's next TLS key pair, and returns it encrypted under the cluster key.</summary>
    public byte[] SealNextTlsKey()
    {
        using var nextKey = ClusterTlsKey.Generate();
        return nextKey.Seal(Keys);
    }

    /// <summary>Creates a certificate request for an encrypted key.</summary>
    /// <returns>The request in PEM, and the key's SHA-256, by which clients recognise the key.</returns>
    public (string Request, string KeySha256) CreateRequestFor(ReadOnlyMemory<byte> sealedKey)
    {
        using var key = ClusterTlsKey.OpenPair(Keys, sealedKey);
        using var certificate = Pem.OneCertificate(Certificate, CertificateItem);
        return (key.CreateRequest(certificate.SubjectName), key.Sha256);
    }

    /// <summary>Returns the certificate that the listener presents, with its private key as a libcrypto object.</summary>
    /// <exception cref="StateException">cluster.crt is not for this cluster's key.</exception>
    public X509Certificate2 LoadTlsCertificate()
    {
        lock (_changing)
        {
            using var certificate = Pem.OneCertificate(Certificate, CertificateItem);
            return _tlsKey.IsKeyOf(certificate)
                ? _tlsKey.AttachTo(certificate)
                : throw new StateException($"{_state.File(CertificateItem)} is not for this cluster's key");
        }
    }

    private bool IsForKey(X509Certificate2 certificate, ReadOnlyMemory<byte> sealedKey)
    {
        using var key = ClusterTlsKey.OpenPair(Keys, sealedKey);
        return key.IsKeyOf(certificate);
    }

    // Writes everything that a renewal replaces into one file. Returns the new key, or null if the key stays the same.
    // The file begins with the cluster's certificate and the customer's CA. A new key adds three parts, each after a
    // zero byte: the certificate request, the HSM's certificate for the key, and the key itself.
    private ClusterTlsKey? PrepareRenewal(ClusterCertificate stored, HardwareIdentity identity, DateTimeOffset now)
    {
        var certificates = Encoding.ASCII.GetBytes(stored.Certificate + stored.CustomerCa);
        using var certificate = Pem.OneCertificate(stored.Certificate, CertificateItem);
        if (_tlsKey.IsKeyOf(certificate))
        {
            _state.WriteSealed(_root, RenewalItem, certificates);
            return null;
        }

        var key = ClusterTlsKey.OpenPair(Keys, stored.SealedKey);
        if (!key.IsKeyOf(certificate))
        {
            key.Dispose();
            throw new StoreDamagedException("the cluster's certificate", "it is not for the key beside it");
        }

        using var hsmCertificate = identity.Certify(certificate.SubjectName, key.PublicKey, now);
        var request = key.CreateRequest(certificate.SubjectName);
        byte[] texts = [.. certificates, .. Encoding.ASCII.GetBytes($"\0{request}\0{Pem.Certificate(hsmCertificate)}\0")];
        using var encoded = key.Encode();
        using var renewal = SecretBuffer.Allocate(texts.Length + encoded.Length);
        texts.CopyTo(renewal.Span);
        encoded.Span.CopyTo(renewal.Span[texts.Length..]);
        _state.WriteSealed(_root, RenewalItem, renewal.Span);
        return key;
    }

    // Completes a renewal. Returns the public files that it replaced, or none if there was no renewal. The caller removes the renewal item
    // after it has updated the digests of the public files.
    private static string[] ApplyPendingRenewal(StateDirectory state, RootKey root)
    {
        if (!state.Has(RenewalItem))
        {
            return [];
        }

        // See PrepareRenewal for the parts of the item.
        using var renewal = state.ReadSealed(root, RenewalItem);
        var rest = renewal.Span;
        var certificates = Pem.Certificates(NextText(ref rest), RenewalItem, 1 + CustomerCa.MaxCertificates);
        var hasKey = rest.Length > 0;
        if (hasKey)
        {
            state.WriteText(CsrItem, NextText(ref rest));
            state.WriteText(HsmCertificateItem, NextText(ref rest));
            state.WriteSealed(root, ClusterTlsKey.Item, rest);
        }

        state.WriteText(AnchorItem, string.Concat(certificates.Skip(1).Select(Pem.Certificate)));
        state.WriteText(CertificateItem, Pem.Certificate(certificates[0]));
        return hasKey ? [CertificateItem, AnchorItem, CsrItem, HsmCertificateItem] : [CertificateItem, AnchorItem];

        static string NextText(ref Span<byte> rest)
        {
            var end = rest.IndexOf((byte)0);
            var text = Encoding.ASCII.GetString(end < 0 ? rest : rest[..end]);
            rest = end < 0 ? default : rest[(end + 1)..];
            return text;
        }
    }
}
