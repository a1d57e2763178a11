using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_PKCS, PKCS#11 3.2, 6.1.6. For signatures it is RFC 8017 8.2 without hashing: the input is the DigestInfo from the caller, at
// least 11 bytes shorter than the modulus.
// For encryption and wrapping it is RFC 8017 7.2, only in NON_FIPS clusters (SP 800-131A 6). If padding or length are wrong, unwrapping
// continues with a substitute key, so that nobody can find out which ciphertexts are valid (Bleichenbacher's attack). The substitute is
// derived from the ciphertext and the private exponent, so the same ciphertext always gives the same key. It has a length that the template
// allows. C_Decrypt reports wrong padding, as programs expect. So its failures are limited (OracleGuard), and an admin can turn it off.
public sealed class RsaPkcs : RsaPkcsMechanism
{
    public override ulong Number => Ckm.RsaPkcs;

    public override string Name => "CKM_RSA_PKCS";

    protected override DigestAlgorithm? Hash => null;

    protected override MechanismFlags MoreFlags =>
        MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap | RsaRecovery.Flags;

    public override bool IsApproved(Use use) => use is Use.Sign or Use.Verify or Use.SignRecover or Use.VerifyRecover;

    public override bool IsOracle(Use use) => use == Use.Decrypt;

    public override bool IsPkcs1Decryption(Use use) => use == Use.Decrypt;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        use switch
        {
            Use.Sign or Use.Verify => base.AcceptsKey(use, objectClass, type),
            Use.SignRecover or Use.VerifyRecover => RsaRecovery.Accepts(use, objectClass, type),
            _ => RsaCipher.Accepts(use, objectClass, type),
        };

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

    protected override Outcome<DrawnIv> WrapChecked(
        in MechanismCall call,
        KeyMaterial wrappingKey,
        ClusterMode mode,
        ReadOnlySpan<byte> bytes,
        IBufferWriter<byte> output
    ) => RsaCipher.Encrypt(RsaEncryption.Pkcs1, (RsaKey)wrappingKey, bytes, output, MechanismRefusals.KeyNotWrappable);

    protected override Outcome<SecretBuffer> UnwrapChecked(
        in MechanismCall call,
        KeyMaterial unwrappingKey,
        ClusterMode mode,
        ReadOnlySpan<byte> wrapped,
        KeyTarget target
    )
    {
        // The length of the ciphertext is not secret, and the caller knows its own template.
        var key = (RsaKey)unwrappingKey;
        if (wrapped.Length != key.Size)
        {
            return MechanismRefusals.WrappedKeyLength;
        }

        // A private key can have any length, but random bytes never have its structure. So wrong padding is refused at the same place as a
        // wrong structure.
        var isAllowed = new byte[key.Size + 1];
        List<int> lengths =
        [
            .. Enumerable
                .Range(1, RsaEncryption.Pkcs1.LongestInput(key.Size))
                .Where(length =>
                    target.Class != ObjectClass.SecretKey || (SecretKey.IsLengthValid(target.Type, length) && (target.Length ?? length) == length)
                ),
        ];
        if (lengths.Count == 0)
        {
            return MechanismRefusals.UnwrappingFailed;
        }

        lengths.ForEach(length => isAllowed[length] = 0xFF);
        using var derived = SecretBuffer.Allocate(key.Size + sizeof(uint));
        using var exponent = key.Evp.ReadNumber("d");
        Hkdf.Derive(exponent.Span, wrapped, "strongroom pkcs1 v1.5 unwrap"u8, derived.Span);
        var substituteLength = lengths[(int)(BitConverter.ToUInt32(derived.Span[key.Size..]) % (uint)lengths.Count)];
        return key.Evp.DecryptPkcs1OrSubstitute(wrapped, isAllowed, derived.Span[..key.Size], substituteLength);
    }
}
