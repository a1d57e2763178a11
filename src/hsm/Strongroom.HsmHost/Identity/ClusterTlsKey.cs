using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Hsm.Membership;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// The key pair with which every HSM of a cluster proves to clients that it belongs to the cluster. It is on P-256, because a handshake
/// then costs the HSM only a tenth of what it costs with RSA-2048, and every client with TLS 1.3 supports it.
/// </summary>
internal sealed class ClusterTlsKey(EvpKey pair) : IDisposable
{
    public const string Item = "cluster-tls-key.sealed";

    private readonly EvpKey _key = pair;
    private readonly KeySignatures _signatures = new(pair);

    public PublicKey PublicKey => _signatures.PublicKey;

    /// <summary>The SHA-256 of the SubjectPublicKeyInfo in lower-case hexadecimal. Clients recognise the key by it.</summary>
    public string Sha256 => Convert.ToHexStringLower(SHA256.HashData(_key.SubjectPublicKeyInfo()));

    /// <summary>Generates a key pair without storing it. Use <see cref="Seal"/> to encrypt it for the store.</summary>
    public static ClusterTlsKey Generate() => new(EvpKey.GenerateEc(EcCurve.P256));

    public static ClusterTlsKey GenerateAndStore(StateDirectory state, RootKey root)
    {
        var key = EvpKey.GenerateEc(EcCurve.P256);
        using var encoded = key.ToPkcs8();
        state.WriteSealed(root, Item, encoded.Span);
        return new ClusterTlsKey(key);
    }

    /// <summary>Stores a key pair in PKCS#8 from a backup or from another HSM.</summary>
    public static ClusterTlsKey Import(StateDirectory state, RootKey root, ReadOnlySpan<byte> encoded)
    {
        var key = EvpKey.FromPkcs8(encoded) ?? throw new StateException("the backup contains no key pair of the cluster");
        state.WriteSealed(root, Item, encoded);
        return new ClusterTlsKey(key);
    }

    /// <exception cref="StateException">The item is missing or was changed.</exception>
    public static ClusterTlsKey Read(StateDirectory state, RootKey root) => new(state.ReadKeyPair(root, Item));

    /// <summary>Encrypts the private key under the cluster key, for the store.</summary>
    public byte[] Seal(ClusterKeys keys)
    {
        using var encoded = _key.ToPkcs8();
        using var sealer = new Sealer(keys, ClusterCertificate.SealingPurpose);
        return sealer.Seal(ClusterCertificate.SealedName, version: 0, encoded.Span);
    }

    /// <summary>Decrypts the result of <see cref="Seal"/>. Returns PKCS#8, which the caller must dispose.</summary>
    public static SecretBuffer Open(ClusterKeys keys, ReadOnlyMemory<byte> sealedKey)
    {
        using var sealer = new Sealer(keys, ClusterCertificate.SealingPurpose);
        return sealer.OpenSecret(ClusterCertificate.SealedName, sealedKey);
    }

    /// <summary>Returns the key pair that <see cref="Seal"/> encrypted.</summary>
    /// <exception cref="StoreDamagedException">The data does not contain a key.</exception>
    public static ClusterTlsKey OpenPair(ClusterKeys keys, ReadOnlyMemory<byte> sealedKey)
    {
        using var encoded = Open(keys, sealedKey);
        return new ClusterTlsKey(EvpKey.FromPkcs8(encoded.Span) ?? throw new StoreDamagedException("the cluster's key for TLS", "it is not a key"));
    }

    /// <summary>Returns the key pair in PKCS#8. The caller must dispose it.</summary>
    public SecretBuffer Encode() => _key.ToPkcs8();

    /// <summary>Creates a certificate request in PEM.</summary>
    public string CreateRequest(X500DistinguishedName subject) =>
        Pem.Request(new CertificateRequest(subject, _signatures.PublicKey, _signatures.Hash).CreateSigningRequest(_signatures));

    /// <summary>Signs with ECDSA and SHA-256. Returns DER.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data) => _signatures.SignData(data.ToArray(), _signatures.Hash);

    public bool IsKeyOf(X509Certificate2 certificate) => certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(_key.SubjectPublicKeyInfo());

    /// <summary>Returns a copy of the certificate that includes this private key, which stays in libcrypto.</summary>
    public X509Certificate2 AttachTo(X509Certificate2 certificate)
    {
        using var handle = new SafeEvpPKeyHandle(_key.DangerousGetHandle(), ownsHandle: false);
        using var key = new ECDsaOpenSsl(handle);
        return certificate.CopyWithPrivateKey(key);
    }

    public void Dispose() => _key.Dispose();
}
