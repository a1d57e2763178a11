using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// The common part of all RSA mechanisms that encrypt. Public keys encrypt and wrap, private keys decrypt and unwrap. Every error in a
// ciphertext of the correct length gives the same refusal.
internal static class RsaCipher
{
    public static bool Accepts(Use use, ObjectClass objectClass, KeyType type)
    {
        bool needsPublicKey = use is Use.Encrypt or Use.Wrap or Use.Verify or Use.VerifyRecover;
        return type == KeyType.Rsa && objectClass == (needsPublicKey ? ObjectClass.PublicKey : ObjectClass.PrivateKey);
    }

    public static OutputLength LengthOf(Use use, in RsaEncryption scheme, RsaKey key) =>
        use is Use.Encrypt or Use.Wrap
            ? new OutputLength(Fixed: key.Size, Add: 0, Block: 1, MaxInput: scheme.LongestInput(key.Size))
            : new OutputLength(Fixed: 0, Add: 0, Block: 1, MaxInput: key.Size);

    public static Outcome<DrawnIv> Encrypt(in RsaEncryption scheme, RsaKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output, Cause tooLong)
    {
        if (data.Length > scheme.LongestInput(key.Size))
        {
            return tooLong;
        }

        // Encryption without padding processes a number. So shorter input gets zeros in front.
        Span<byte> zeroPadded = stackalloc byte[scheme.Kind == RsaEncryptionKind.Raw ? key.Size : 0];
        scoped var input = data;
        if (scheme.Kind == RsaEncryptionKind.Raw)
        {
            data.CopyTo(zeroPadded[(zeroPadded.Length - data.Length)..]);
            input = zeroPadded;
        }

        if (!key.Evp.TryEncrypt(scheme, input, output.GetExactSpan(key.Size)))
        {
            return MechanismRefusals.DataTooLarge;
        }

        output.Advance(key.Size);
        return DrawnIv.None;
    }

    public static Outcome<DrawnIv> Decrypt(in RsaEncryption scheme, RsaKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if (data.Length != key.Size)
        {
            return MechanismRefusals.EncryptedDataLength;
        }

        if (!key.Evp.TryDecrypt(scheme, data, output.GetExactSpan(key.Size), out var written))
        {
            return MechanismRefusals.DecryptionFailed;
        }

        output.Advance(written);
        return DrawnIv.None;
    }

    public static Outcome<SecretBuffer> Unwrap(in RsaEncryption scheme, RsaKey key, ReadOnlySpan<byte> wrapped)
    {
        if (wrapped.Length != key.Size)
        {
            return MechanismRefusals.WrappedKeyLength;
        }

        using var output = SecretBuffer.Allocate(key.Size);
        return key.Evp.TryDecrypt(scheme, wrapped, output.Span, out var written) && written > 0
            ? SecretBuffer.CopyOf(output.Span[..written])
            : MechanismRefusals.UnwrappingFailed;
    }
}
