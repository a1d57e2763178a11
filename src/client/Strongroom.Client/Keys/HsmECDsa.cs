using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An elliptic-curve key in the HSMs. It can be used wherever .NET accepts an <see cref="ECDsa"/>. Signatures are verified in this program.
/// </summary>
public sealed class HsmECDsa : ECDsa
{
    private static readonly WireMechanism Mechanism = new(Ckm.Ecdsa, (ulong)Shape.None);
    private readonly ECDsa _public;

    internal HsmECDsa(HsmKey key, ECParameters publicKey)
    {
        Key = key;
        _public = Create(publicKey);
        KeySizeValue = _public.KeySize;
        LegalKeySizesValue = [new KeySizes(KeySizeValue, KeySizeValue, 0)];
    }

    internal HsmKey Key { get; }

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        includePrivateParameters ? throw HsmKey.NotExportable() : _public.ExportParameters(includePrivateParameters: false);

    public override byte[] SignHash(byte[] hash) => OwnThreads.RunBlocking(() => Key.PerformAsync(Use.Sign, Mechanism, hash, default));

    /// <summary>Signs a digest. The signature consists of r and s, each as long as the curve's order (IEEE P1363).</summary>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> SignHashAsync(byte[] hash, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => Key.PerformAsync(Use.Sign, Mechanism, hash, cancel));

    public override bool VerifyHash(byte[] hash, byte[] signature) => _public.VerifyHash(hash, signature);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _public.Dispose();
        }

        base.Dispose(disposing);
    }
}
