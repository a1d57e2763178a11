using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CCM, PKCS#11 3.2, 6.13.11; SP 800-38C. The parameter contains the length of the plaintext. For decryption it may also be the
// length of ciphertext and tag, because callers use both. The caller's nonce of 7 to 13 bytes is used unchanged, so the caller must never
// use it twice with the same key.
// libcrypto needs the whole message at once (EVP_EncryptInit(3), "CCM Mode"), so the parts of a message are buffered until the end. This
// mechanism can't wrap keys, because the caller does not know the length of a key's encoding.
public sealed class AesCcm() : CipherMechanism(Ckm.AesCcm, "CKM_AES_CCM")
{
    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt;

    public override KeySizes KeySizes => KeySizes.Aes;

    public override ParameterShape Shape => ParameterShape.Ccm;

    public override bool Multipart => true;

    protected override bool EncryptsMessages => true;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (call.Bits is not (4 or 6 or 8 or 10 or 12 or 14 or 16)) // the tag length in bytes
        {
            return MechanismRefusals.CcmTag;
        }

        var nonceLength = call.Iv.GetValueOrDefault().Length;
        if (nonceLength is < Ccm.MinNonceSize or > Ccm.MaxNonceSize)
        {
            return MechanismRefusals.IvLength;
        }

        if (use == Use.Encrypt && MessageIv.NamesGenerator(call) && MessageIv.Check(call) is { IsOk: false } refused)
        {
            return refused;
        }

        return call.Length is { } dataLength && FitsBesideNonce(dataLength, nonceLength) ? Outcome.Ok : MechanismRefusals.CcmLength;
    }

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: 0, Add: use == Use.Encrypt ? TagSize(call) : 0, Block: 1, MaxInput: 0);

    protected override bool IsPlaintextLengthValid(in MechanismCall call, int length) => (ulong)length == call.Length!.Value;

    // Some callers include the tag in call.Length and others don't, so both are accepted.
    protected override bool IsCiphertextLengthValid(in MechanismCall call, int length) =>
        length >= TagSize(call) && ((ulong)(length - TagSize(call)) == call.Length!.Value || (ulong)length == call.Length!.Value);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var length = data.Length + TagSize(call);
        DrawnIv generatedIv = MessageIv.GenerateIfAsked(call);
        Ccm.Seal(key.Value, (generatedIv.Bytes ?? call.Iv!.Value).Span, call.Aad.GetValueOrDefault().Span, data, output.GetExactSpan(length));
        output.Advance(length);
        return generatedIv;
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written)
    {
        written = data.Length - TagSize(call);
        return Ccm.TryOpen(key.Value, call.Iv!.Value.Span, call.Aad.GetValueOrDefault().Span, data, output[..written]);
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        var drawn = use == Use.Encrypt ? MessageIv.GenerateIfAsked(call) : DrawnIv.None;

        // Copy the parameter, because the request's memory is freed before the operation ends. Hash names the nonce
        // generator. Clear it, so that the final step does not generate a second nonce.
        var copy = call with { Iv = (drawn.Bytes ?? call.Iv!.Value).ToArray(), Aad = call.Aad.GetValueOrDefault().ToArray(), Hash = null };
        return new HeldBackOperation(use, key!, CreateFinalStep(use, copy, mode), drawn);
    }

    // SP 800-38C A.1: a nonce of n bytes leaves 15 - n bytes for the length. With n below 12, every int fits.
    private static bool FitsBesideNonce(ulong length, int nonceLength) =>
        length <= int.MaxValue && (nonceLength < 12 || length < 1UL << (8 * (15 - nonceLength)));

    private static int TagSize(in MechanismCall call) => (int)call.Bits!.Value;
}
