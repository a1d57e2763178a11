using Strongroom.Client.Connections;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An elliptic-curve key in the HSMs. It can be used wherever .NET accepts an <see cref="ECDiffieHellman"/>. The HSM returns the agreed
/// secret to this program, but never the private key.
/// </summary>
public sealed class HsmECDiffieHellman : ECDiffieHellman
{
    private readonly HsmKey _key;
    private readonly ECDiffieHellman _public;

    internal HsmECDiffieHellman(HsmKey key, ECParameters publicKey)
    {
        (_key, _public) = (key, Create(publicKey));
        KeySizeValue = _public.KeySize;
        LegalKeySizesValue = [new KeySizes(KeySizeValue, KeySizeValue, 0)];
    }

    public override ECDiffieHellmanPublicKey PublicKey => _public.PublicKey;

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        includePrivateParameters
            ? throw new CryptographicException("The private key can't be exported from the HSMs.")
            : _public.ExportParameters(includePrivateParameters: false);

    public override byte[] DeriveRawSecretAgreement(ECDiffieHellmanPublicKey otherPartyPublicKey) =>
        BlockingCall.Run(() => DeriveRawSecretAgreementAsync(otherPartyPublicKey));

    /// <summary>Returns the agreed secret: the x coordinate of the shared point.</summary>
    /// <exception cref="CryptographicException">The HSM refuses, or no HSM answers.</exception>
    public async Task<byte[]> DeriveRawSecretAgreementAsync(ECDiffieHellmanPublicKey otherPartyPublicKey, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(otherPartyPublicKey);
        var point = otherPartyPublicKey.ExportParameters().Q;
        var mechanism = new WireMechanism(Ckm.Ecdh1Derive, (ulong)Shape.Ecdh, Iv: (byte[])[4, .. point.X!, .. point.Y!], Hash: Ckd.Null);
        WireAttribute[] template =
        [
            new(Cka.Class, BitConverter.GetBytes(Cko.SecretKey)),
            new(Cka.KeyType, BitConverter.GetBytes(Ckk.GenericSecret)),
            Flag(Cka.Token, false),
            Flag(Cka.Sensitive, false),
            Flag(Cka.Extractable, true),
            new(Cka.ValueLen, BitConverter.GetBytes((ulong)(KeySize + 7) / 8)),
        ];
        try
        {
            return await _key
                .Login.AskAsync(
                    async session =>
                    {
                        var secret = await session.DeriveKeyAsync(mechanism, _key.Handle, template, cancel).ConfigureAwait(false);
                        try
                        {
                            return (await session.GetAttributesAsync(secret, [Cka.Value], cancel).ConfigureAwait(false))[0].Value?.ToArray()
                                ?? throw new CryptographicException("The HSM did not return the agreed secret.");
                        }
                        finally
                        {
                            await session.DestroyObjectAsync(secret, cancel).ConfigureAwait(false);
                        }
                    },
                    cancel
                )
                .ConfigureAwait(false);
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            throw new CryptographicException(failed.Message, failed);
        }
    }

    public override byte[] DeriveKeyMaterial(ECDiffieHellmanPublicKey otherPartyPublicKey) =>
        DeriveKeyFromHash(otherPartyPublicKey, HashAlgorithmName.SHA256, null, null);

    public override byte[] DeriveKeyFromHash(
        ECDiffieHellmanPublicKey otherPartyPublicKey,
        HashAlgorithmName hashAlgorithm,
        byte[]? secretPrepend,
        byte[]? secretAppend
    )
    {
        using var hash = IncrementalHash.CreateHash(hashAlgorithm);
        return Finish(hash, otherPartyPublicKey, secretPrepend, secretAppend);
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
        return Finish(hash, otherPartyPublicKey, secretPrepend, secretAppend);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _public.Dispose();
        }

        base.Dispose(disposing);
    }

    private byte[] Finish(IncrementalHash hash, ECDiffieHellmanPublicKey other, byte[]? before, byte[]? after)
    {
        var secret = DeriveRawSecretAgreement(other);
        hash.AppendData(before ?? []);
        hash.AppendData(secret);
        hash.AppendData(after ?? []);
        CryptographicOperations.ZeroMemory(secret);
        return hash.GetHashAndReset();
    }

    private static WireAttribute Flag(ulong type, bool value) => new(type, new[] { value ? (byte)1 : (byte)0 });
}
