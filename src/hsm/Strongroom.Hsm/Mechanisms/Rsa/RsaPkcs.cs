using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_PKCS, PKCS#11 3.2, 6.1.6. For signatures it is RFC 8017 8.2 without hashing: the input is the DigestInfo from the caller, at
// least 11 bytes shorter than the modulus.
// For encryption and wrapping it is RFC 8017 7.2, only in NON_FIPS clusters (SP 800-131A 6). Unwrapping must not show which
// ciphertexts are valid (Bleichenbacher's attack). So it first decrypts with implicit rejection, which does not depend on the template.
// Later steps see only that message, so comparing the results of several templates reveals no more than the message itself. If the
// template does not allow the message's length, a substitute key replaces it.
// C_Decrypt reports wrong padding, as programs expect. So its failures are limited (OracleGuard), and an admin can turn it off.
public sealed class RsaPkcs() : RsaPkcsMechanism(Ckm.RsaPkcs, "CKM_RSA_PKCS")
{
    protected override DigestAlgorithm? Hash => null;

    protected override MechanismFlags MoreFlags =>
        MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap | RsaRecovery.Flags;

    public override bool IsApproved(Use use) => use is Use.Sign or Use.Verify or Use.SignRecover or Use.VerifyRecover;

    public override bool IsOracle(Use use) => use == Use.Decrypt;

    public override bool IsPkcs1Decryption(Use use) => use is Use.Decrypt or Use.Unwrap;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => RsaCipher.Accepts(use, objectClass, type);

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        use switch
        {
            Use.Sign or Use.Verify or Use.SignRecover => base.LengthOf(use, call, key),
            Use.VerifyRecover => RsaRecovery.LengthOf((RsaKey)key!),
            _ => RsaCipher.LengthOf(use, RsaEncryption.Pkcs1, (RsaKey)key!),
        };

    protected override Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    ) =>
        use switch
        {
            Use.Encrypt => RsaCipher.Encrypt(RsaEncryption.Pkcs1, (RsaKey)key!, data, output, MechanismRefusals.DataLength),
            Use.Decrypt => RsaCipher.Decrypt(RsaEncryption.Pkcs1, (RsaKey)key!, data, output),
            Use.VerifyRecover => RsaRecovery.Recover(SignatureScheme.Pkcs1Raw, (RsaKey)key!, data, output),
            _ => base.PerformChecked(use == Use.SignRecover ? Use.Sign : use, call, key, mode, data, signature, output),
        };

    protected override Outcome<DrawnIv> WrapChecked(in MechanismCall call, KeyMaterial wrappingKey, ReadOnlySpan<byte> bytes, IBufferWriter<byte> output) =>
        RsaCipher.Encrypt(RsaEncryption.Pkcs1, (RsaKey)wrappingKey, bytes, output, MechanismRefusals.KeyNotWrappable);

    protected override Outcome<SecretBuffer> UnwrapChecked(in MechanismCall call, KeyMaterial unwrappingKey, ReadOnlySpan<byte> wrapped, KeyTarget target)
    {
        // The early refusals reveal nothing: they depend only on the ciphertext's length and the caller's template.
        var key = (RsaKey)unwrappingKey;
        if (wrapped.Length != key.Size)
        {
            return MechanismRefusals.WrappedKeyLength;
        }

        // To prevent Bleichenbacher's attack, a pseudo-random substitute replaces a message whose length does not fit
        // the template. For a private key, every length fits. Its substitute is refused later, when it is parsed.
        var maskByLength = new byte[key.Size + 1];
        List<int> lengths = [.. Enumerable.Range(1, RsaEncryption.Pkcs1.LongestInput(key.Size)).Where(FitsTemplate)];
        if (lengths.Count == 0)
        {
            return MechanismRefusals.UnwrappingFailed;
        }

        lengths.ForEach(length => maskByLength[length] = 0xFF);
        using var substitute = SecretBuffer.Allocate(key.Size);
        var substituteLength = DeriveSubstitute(key, wrapped, lengths, substitute.Span);
        using var message = SecretBuffer.Allocate(key.Size);
        var messageLength = RsaPkcsImplicitRejection.Decrypt(key, wrapped, message.Span);

        // All bits are 1 if the message fits, else 0. There must be no branch that depends on it.
        int fitsMask = (sbyte)maskByLength[messageLength];
        for (var index = 0; index < key.Size; index++)
        {
            message.Span[index] = (byte)((message.Span[index] & fitsMask) | (substitute.Span[index] & ~fitsMask));
        }

        int resultLength = (messageLength & fitsMask) | (substituteLength & ~fitsMask);
        return SecretBuffer.CopyOf(message.Span[..resultLength]);

        bool FitsTemplate(int length) =>
            target.Class != ObjectClass.SecretKey || (SecretKey.IsLengthValid(target.Type, length) && (target.Length is null || target.Length == length));
    }

    // Derives the pseudo-random key that replaces a badly padded one, and returns its length. To look like a real key,
    // the substitute depends on nothing in the template except the length. Different lengths give unrelated bytes.
    private static int DeriveSubstitute(RsaKey key, ReadOnlySpan<byte> wrapped, List<int> lengths, Span<byte> output)
    {
        using var exponent = key.Evp.ReadNumber("d");
        Hkdf.Derive(exponent.Span, wrapped, "strongroom pkcs1 v1.5 unwrap length"u8, output[..sizeof(uint)]);
        var length = lengths[(int)(BitConverter.ToUInt32(output) % (uint)lengths.Count)];
        Hkdf.Derive(exponent.Span, wrapped, [.. "strongroom pkcs1 v1.5 unwrap key"u8, (byte)(length >> 8), (byte)length], output);
        return length;
    }
}
