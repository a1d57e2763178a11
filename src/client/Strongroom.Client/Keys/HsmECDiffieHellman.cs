using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An elliptic-curve key in the HSMs. It can be used wherever .NET accepts an <see cref="ECDiffieHellman"/>. The HSM returns the agreed
/// secret to this program, but never the private key.
/// </summary>
public sealed class HsmECDiffieHellman : ECDiffieHellman
{
    private readonly ECDiffieHellman _public;

    internal HsmECDiffieHellman(HsmKey key, ECParameters publicKey)
    {
        Key = key;
        _public = Create(publicKey);
        KeySizeValue = _public.KeySize;
        LegalKeySizesValue = [new KeySizes(KeySizeValue, KeySizeValue, 0)];
    }

    internal HsmKey Key { get; }

    public override ECDiffieHellmanPublicKey PublicKey => _public.PublicKey;

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        includePrivateParameters ? throw HsmKey.NotExportable() : _public.ExportParameters(includePrivateParameters: false);

    public override byte[] DeriveRawSecretAgreement(ECDiffieHellmanPublicKey otherPartyPublicKey) =>
        OwnThreads.RunBlocking(() => AgreeAsync(otherPartyPublicKey, default));

    /// <summary>Returns the agreed secret: the x coordinate of the shared point.</summary>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> DeriveRawSecretAgreementAsync(ECDiffieHellmanPublicKey otherPartyPublicKey, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => AgreeAsync(otherPartyPublicKey, cancel));

    private async Task<byte[]> AgreeAsync(ECDiffieHellmanPublicKey otherPartyPublicKey, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(otherPartyPublicKey);
        var point = otherPartyPublicKey.ExportParameters().Q;
        byte[] uncompressedPoint = [0x04, .. point.X!, .. point.Y!];
        var mechanism = new WireMechanism(Ckm.Ecdh1Derive, (ulong)Shape.Ecdh, Iv: uncompressedPoint, Hash: Ckd.Null);
        var secretBytes = (ulong)(KeySize + 7) / 8;
        return await Key.DeriveSecretAsync(mechanism, secretBytes, cancel).InContext();
    }

    public override byte[] DeriveKeyMaterial(ECDiffieHellmanPublicKey otherPartyPublicKey) =>
        DeriveKeyFromHash(otherPartyPublicKey, HashAlgorithmName.SHA256, secretPrepend: null, secretAppend: null);

    public override byte[] DeriveKeyFromHash(
        ECDiffieHellmanPublicKey otherPartyPublicKey,
        HashAlgorithmName hashAlgorithm,
        byte[]? secretPrepend,
        byte[]? secretAppend
    )
    {
        using var hash = IncrementalHash.CreateHash(hashAlgorithm);
        return HashAgreedSecret(hash, otherPartyPublicKey, secretPrepend, secretAppend);
    }

    public override byte[] DeriveKeyFromHmac(
        ECDiffieHellmanPublicKey otherPartyPublicKey,
        HashAlgorithmName hashAlgorithm,
        byte[]? hmacKey,
        byte[]? secretPrepend,
        byte[]? secretAppend
    )
    {
        if (hmacKey is null)
        {
            throw new NotSupportedException(
                "An HMAC with the agreed secret as its key is not supported. Compute it from the result of DeriveRawSecretAgreement."
            );
        }

        using var hash = IncrementalHash.CreateHMAC(hashAlgorithm, hmacKey);
        return HashAgreedSecret(hash, otherPartyPublicKey, secretPrepend, secretAppend);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _public.Dispose();
        }

        base.Dispose(disposing);
    }

    private byte[] HashAgreedSecret(IncrementalHash hash, ECDiffieHellmanPublicKey other, byte[]? before, byte[]? after)
    {
        var secret = DeriveRawSecretAgreement(other);
        hash.AppendData(before ?? []);
        hash.AppendData(secret);
        hash.AppendData(after ?? []);
        CryptographicOperations.ZeroMemory(secret);
        return hash.GetHashAndReset();
    }
}
