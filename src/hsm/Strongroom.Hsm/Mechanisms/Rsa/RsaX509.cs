using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_X_509, PKCS#11 3.2, 6.1.11: RSA without padding, for applications that add padding themselves. The input is a number less than
// the modulus. Shorter input gets zeros in front.
public sealed class RsaX509() : SignatureMechanism(Ckm.RsaX509, "CKM_RSA_X_509")
{
    public override KeySizes KeySizes => KeySizes.Rsa;

    protected override DigestAlgorithm? Hash => null;

    protected override KeyType KeyType => KeyType.Rsa;

    protected override MechanismFlags MoreFlags => MechanismFlags.Encrypt | MechanismFlags.Decrypt | RsaRecovery.Flags;

    protected override SignatureScheme SchemeOf(in MechanismCall call) => SignatureScheme.RsaRaw;

    protected override (int Min, int Max) InputLengths(in MechanismCall call, AsymmetricKey key) => (1, ((RsaKey)key).Size);

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => RsaCipher.Accepts(use, objectClass, type);

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        use switch
        {
            Use.Sign or Use.Verify or Use.SignRecover => base.LengthOf(use, call, key),
            Use.VerifyRecover => RsaRecovery.LengthOf((RsaKey)key!),
            _ => RsaCipher.LengthOf(use, RsaEncryption.Raw, (RsaKey)key!),
        };

    protected override Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        var rsa = (RsaKey)key!;
        if (use is Use.Encrypt or Use.Decrypt)
        {
            // SP 800-56B 7.1 allows only 1 < m < n - 1, because encryption does not change 0, 1 and n - 1.
            if (mode == ClusterMode.Fips && data.Length <= rsa.Size && !rsa.IsInSafeRange(data))
            {
                return use == Use.Encrypt ? MechanismRefusals.NumberNotApproved : MechanismRefusals.EncryptedNumberNotApproved;
            }

            return use == Use.Encrypt
                ? RsaCipher.Encrypt(RsaEncryption.Raw, rsa, data, output, MechanismRefusals.DataLength)
                : RsaCipher.Decrypt(RsaEncryption.Raw, rsa, data, output);
        }

        if (use == Use.VerifyRecover)
        {
            return RsaRecovery.Recover(SignatureScheme.RsaRaw, rsa, data, output);
        }

        if (data.Length > rsa.Size)
        {
            return MechanismRefusals.DataLength;
        }

        Span<byte> number = stackalloc byte[rsa.Size];
        data.CopyTo(number[(number.Length - data.Length)..]); // zeros in front
        return rsa.IsBelowModulus(number)
            ? base.PerformChecked(use == Use.SignRecover ? Use.Sign : use, call, key, mode, number, signature, output)
            : MechanismRefusals.DataTooLarge;
    }
}
