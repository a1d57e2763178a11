using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An RSA key in the HSMs. It can be used wherever .NET accepts an <see cref="RSA"/>. Verifying and encrypting need only the public key and
/// are done in this program.
/// </summary>
public sealed class HsmRsa : RSA
{
    private readonly RSA _public;

    internal HsmRsa(HsmKey key, RSAParameters publicKey)
    {
        Key = key;
        _public = Create(publicKey);
        KeySizeValue = _public.KeySize;
        LegalKeySizesValue = [new KeySizes(KeySizeValue, KeySizeValue, 0)];
    }

    internal HsmKey Key { get; }

    public override string? KeyExchangeAlgorithm => "RSA";

    public override string SignatureAlgorithm => "RSA";

    public override RSAParameters ExportParameters(bool includePrivateParameters) =>
        includePrivateParameters ? throw HsmKey.NotExportable() : _public.ExportParameters(includePrivateParameters: false);

    public override void ImportParameters(RSAParameters parameters) =>
        throw new NotSupportedException("This object represents a key in the HSMs and can't import another one.");

    public override byte[] SignHash(byte[] hash, HashAlgorithmName hashAlgorithm, RSASignaturePadding padding) =>
        OwnThreads.RunBlocking(() => SignAsync(hash, hashAlgorithm, padding, default));

    /// <summary>Signs a digest.</summary>
    /// <param name="hash">The digest.</param>
    /// <param name="hashAlgorithm">The algorithm that computed the digest.</param>
    /// <param name="padding">PKCS#1 v1.5, or PSS with a salt as long as the digest.</param>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> SignHashAsync(byte[] hash, HashAlgorithmName hashAlgorithm, RSASignaturePadding padding, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => SignAsync(hash, hashAlgorithm, padding, cancel));

    private Task<byte[]> SignAsync(byte[] hash, HashAlgorithmName hashAlgorithm, RSASignaturePadding padding, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(hash);
        ArgumentNullException.ThrowIfNull(padding);
        var digest = Hashes.Of(hashAlgorithm);
        if (hash.Length != digest.Size)
        {
            throw new CryptographicException($"A {hashAlgorithm.Name} digest has {digest.Size} bytes, but this one has {hash.Length}.");
        }

        if (padding.Mode == RSASignaturePaddingMode.Pss)
        {
            var pss = new WireMechanism(Ckm.RsaPkcsPss, (ulong)Shape.Pss, Bits: (ulong)digest.Size, Hash: digest.Mechanism, Mgf: digest.Mgf);
            return Key.PerformAsync(Use.Sign, pss, hash, cancel);
        }

        return Key.PerformAsync(Use.Sign, new WireMechanism(Ckm.RsaPkcs, (ulong)Shape.None), digest.EncodeDigestInfo(hash), cancel);
    }

    public override bool VerifyHash(byte[] hash, byte[] signature, HashAlgorithmName hashAlgorithm, RSASignaturePadding padding) =>
        _public.VerifyHash(hash, signature, hashAlgorithm, padding);

    public override byte[] Encrypt(byte[] data, RSAEncryptionPadding padding) => _public.Encrypt(data, padding);

    public override byte[] Decrypt(byte[] data, RSAEncryptionPadding padding) => OwnThreads.RunBlocking(() => DecryptInHsmAsync(data, padding, default));

    /// <summary>Decrypts data that was encrypted with the public key.</summary>
    /// <exception cref="CryptographicException">The data can't be decrypted.</exception>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> DecryptAsync(byte[] data, RSAEncryptionPadding padding, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => DecryptInHsmAsync(data, padding, cancel));

    private Task<byte[]> DecryptInHsmAsync(byte[] data, RSAEncryptionPadding padding, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(padding);
        if (padding.Mode == RSAEncryptionPaddingMode.Pkcs1)
        {
            return Key.PerformAsync(Use.Decrypt, new WireMechanism(Ckm.RsaPkcs, (ulong)Shape.None), data, cancel);
        }

        var digest = Hashes.Of(padding.OaepHashAlgorithm);
        var oaep = new WireMechanism(Ckm.RsaPkcsOaep, (ulong)Shape.Oaep, Iv: ReadOnlyMemory<byte>.Empty, Hash: digest.Mechanism, Mgf: digest.Mgf);
        return Key.PerformAsync(Use.Decrypt, oaep, data, cancel);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _public.Dispose();
        }

        base.Dispose(disposing);
    }
}
