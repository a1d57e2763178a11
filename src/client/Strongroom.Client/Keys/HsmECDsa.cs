using Strongroom.Client.Connections;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An elliptic-curve key in the HSMs. It can be used wherever .NET accepts an <see cref="ECDsa"/>. Signatures are verified in this program.
/// </summary>
public sealed class HsmECDsa : ECDsa
{
    private readonly HsmKey _key;
    private readonly ECDsa _public;

    internal HsmECDsa(HsmKey key, ECParameters publicKey)
    {
        (_key, _public) = (key, Create(publicKey));
        KeySizeValue = _public.KeySize;
        LegalKeySizesValue = [new KeySizes(KeySizeValue, KeySizeValue, 0)];
    }

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        includePrivateParameters
            ? throw new CryptographicException("The private key can't be exported from the HSMs.")
            : _public.ExportParameters(includePrivateParameters: false);

    public override byte[] SignHash(byte[] hash) => BlockingCall.Run(() => SignHashAsync(hash));

    /// <summary>Signs a digest. The signature consists of r and s, each as long as the curve's order (IEEE P1363).</summary>
    /// <exception cref="CryptographicException">The HSM refuses, or no HSM answers.</exception>
    public Task<byte[]> SignHashAsync(byte[] hash, CancellationToken cancel = default) =>
        _key.PerformAsync(Use.Sign, new WireMechanism(Ckm.Ecdsa, (ulong)Shape.None), hash, cancel);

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
