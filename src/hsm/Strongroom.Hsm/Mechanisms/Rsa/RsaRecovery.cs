using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// Signatures with message recovery (PKCS#11 3.2, 5.14.5 and 5.16.5). Signing is the same as without recovery. The public key returns the
// signed data instead of comparing it.
internal static class RsaRecovery
{
    public const MechanismFlags Flags = MechanismFlags.SignRecover | MechanismFlags.VerifyRecover;

    public static OutputLength LengthOf(RsaKey key) => new(Fixed: 0, Add: 0, Block: 1, MaxInput: key.Size);

    public static Outcome<DrawnIv> Recover(in SignatureScheme scheme, RsaKey key, ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        if (signature.Length != key.Size)
        {
            return MechanismRefusals.SignatureLength;
        }

        if (!key.Evp.TryRecover(scheme, signature, output.GetExactSpan(key.Size), out var written))
        {
            return MechanismRefusals.SignatureInvalid;
        }

        output.Advance(written);
        return DrawnIv.None;
    }
}
