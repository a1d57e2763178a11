using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_AES_KEY_WRAP, PKCS#11 3.2, 6.1.22. The output is a new AES key encrypted with RSA-OAEP, followed by the key to wrap, which is
// wrapped with that AES key (SP 800-38F KWP). So an RSA key can wrap keys of any length.
public sealed class RsaAesKeyWrap() : Mechanism(Ckm.RsaAesKeyWrap, "CKM_RSA_AES_KEY_WRAP")
{
    private const int MaxKwpOverhead = 16;
    private const int MinKwpLength = 16;

    public override MechanismFlags Flags => MechanismFlags.Wrap | MechanismFlags.Unwrap;

    public override bool HidesWrappedKeys => true;

    public override KeySizes KeySizes => KeySizes.Rsa;

    public override ParameterShape Shape => ParameterShape.RsaAesWrap;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => RsaCipher.Accepts(use, objectClass, type);

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (OaepParameter.Read(call) is not { } scheme)
        {
            return MechanismRefusals.HashUnknown;
        }

        // Bits carries the size of the temporary AES key, which must fit into one OAEP block.
        bool fits = call.Bits is (128 or 192 or 256) && scheme.LongestInput(((RsaKey)key).Size) >= (int)call.Bits.Value / 8;
        return fits ? Outcome.Ok : MechanismRefusals.AesKeyBits;
    }

    protected override Outcome<DrawnIv> WrapChecked(in MechanismCall call, KeyMaterial wrappingKey, ReadOnlySpan<byte> bytes, IBufferWriter<byte> output)
    {
        using var aesKey = SecretBuffer.Random((int)call.Bits!.Value / 8);
        var wrapped = RsaCipher.Encrypt(OaepParameter.Read(call)!.Value, (RsaKey)wrappingKey, aesKey.Span, output, MechanismRefusals.KeyNotWrappable);
        if (wrapped.IsOk)
        {
            var target = output.GetExactSpan(bytes.Length + MaxKwpOverhead);
            output.Advance(BlockCipher.Encrypt(CipherAlgorithm.AesWrapPad, aesKey.Span, iv: default, padding: false, bytes, target));
        }

        return wrapped;
    }

    protected override Outcome<SecretBuffer> UnwrapChecked(in MechanismCall call, KeyMaterial unwrappingKey, ReadOnlySpan<byte> wrapped, KeyTarget target)
    {
        var key = (RsaKey)unwrappingKey;
        if (wrapped.Length < key.Size + MinKwpLength || (wrapped.Length - key.Size) % 8 != 0)
        {
            return MechanismRefusals.WrappedKeyLength;
        }

        var opened = RsaCipher.Unwrap(OaepParameter.Read(call)!.Value, key, wrapped[..key.Size]);
        if (!opened.IsOk)
        {
            return opened;
        }

        using var aesKey = opened.Value;
        using var output = SecretBuffer.Allocate(wrapped.Length);
        if (aesKey.Length != (int)call.Bits!.Value / 8)
        {
            return MechanismRefusals.UnwrappingFailed;
        }

        return BlockCipher.TryDecrypt(CipherAlgorithm.AesWrapPad, aesKey.Span, iv: default, padding: false, wrapped[key.Size..], output.Span, out var written)
            ? SecretBuffer.CopyOf(output.Span[..written])
            : MechanismRefusals.UnwrappingFailed;
    }
}
