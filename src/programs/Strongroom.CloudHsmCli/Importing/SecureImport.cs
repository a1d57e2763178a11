using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.Files;
using Strongroom.KeyFiles;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Sends a key to the HSM in wrapped form:
/// 1. The HSM generates a key pair on P-256, which is used only for this import.
/// 2. Both sides agree on an AES-256 key (ECDH with the key derivation function of X9.63 and SHA-256, SP 800-56A section 5.7.1.2).
/// 3. This program wraps the key with it (RFC 5649), and the HSM unwraps it.
/// So the unencrypted key exists only in this process and in the HSM, never in a frame or a buffer of the connection. The connection has
/// already checked that the HSM has the cluster's pinned key.
/// </summary>
internal static class SecureImport
{
    private const int AesKeySize = 32;
    private static readonly byte[] SharedInfo = "strongroom key import v1"u8.ToArray();

    /// <param name="cancel">Cancels the import. The key may then exist.</param>
    public static async Task<ulong> RunAsync(HsmSession session, ClearKey key, WireAttribute[] template, CancellationToken cancel)
    {
        var pair = await session.GenerateKeyPairAsync(
            Mechanisms.Plain(Ckm.EcKeyPairGen),
            new AttributeList().Set(Cka.Token, false).Set(AttributeValue.Bytes(Cka.EcParams, Curve.Named("secp256r1").Parameters)).ToArray(),
            new AttributeList().Set(Cka.Token, false).Set(Cka.Derive, true).Set(Cka.Extractable, false).ToArray(),
            cancel
        );
        var temporary = new List<ulong> { pair.PublicHandle, pair.PrivateHandle };
        try
        {
            var attributes = await session.GetAttributesAsync(pair.PublicHandle, [Cka.EcPoint], cancel);
            var hsmPoint = AttributeValue.WithoutOctetString((attributes[0].Value ?? default).Span);
            var (ownPoint, wrapped) = Wrap(hsmPoint, key.Bytes);
            var agreed = await session.DeriveKeyAsync(
                Mechanisms.EcdhX963Sha256(ownPoint, SharedInfo),
                pair.PrivateHandle,
                AgreedKeyTemplate().ToArray(),
                cancel
            );
            temporary.Add(agreed);
            return await session.UnwrapKeyAsync(Mechanisms.Plain(Ckm.AesKeyWrapKwp), agreed, wrapped, template, cancel);
        }
        finally
        {
            foreach (var handle in temporary)
            {
                await session.DestroyObjectAsync(handle, CancellationToken.None);
            }
        }
    }

    private static AttributeList AgreedKeyTemplate() =>
        new AttributeList()
            .Set(Cka.Class, KeyClass.Secret.Number)
            .Set(Cka.KeyType, KeyKind.Aes.Number)
            .Set(Cka.ValueLen, AesKeySize)
            .Set(Cka.Token, false)
            .Set(Cka.Extractable, false)
            .Set(Cka.Unwrap, true)
            .Set(Cka.Sign, false)
            .Set(Cka.Verify, false);

    private static (byte[] Point, byte[] Wrapped) Wrap(ReadOnlySpan<byte> hsmPoint, ReadOnlySpan<byte> key)
    {
        var yStart = 1 + ((hsmPoint.Length - 1) / 2); // An uncompressed point is the byte 4, X and Y.
        using var ownKey = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var hsmKey = ECDiffieHellman.Create(
            new ECParameters
            {
                Curve = ECCurve.NamedCurves.nistP256,
                Q = new ECPoint { X = hsmPoint[1..yStart].ToArray(), Y = hsmPoint[yStart..].ToArray() },
            }
        );

        // The key derivation function of X9.63 with one block: the SHA-256 of the shared secret, a counter of 1, and the shared info.
        var agreed = ownKey.DeriveKeyFromHash(hsmKey.PublicKey, HashAlgorithmName.SHA256, secretPrepend: null, secretAppend: [0, 0, 0, 1, .. SharedInfo]);
        using var clearedOnExit = new ClearedBytes(agreed);
        using var aes = Aes.Create();
        aes.SetKey(agreed);
        var point = ownKey.ExportParameters(includePrivateParameters: false).Q;
        return ([4, .. point.X!, .. point.Y!], aes.EncryptKeyWrapPadded(key));
    }
}
