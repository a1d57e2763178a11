using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_AES_GCM, CloudHSM's vendor mechanism. The HSM generates the 96-bit IV (SP 800-38D 8.2.2) and writes it in front of the
// ciphertext. Decryption reads it there. The parameter has no IV.
public sealed class CloudHsmAesGcm() : CipherMechanism(Ckm.CloudhsmAesGcm, "CKM_CLOUDHSM_AES_GCM")
{
    private const int IvSize = 12;

    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap;

    public override KeySizes KeySizes => KeySizes.Aes;

    public override ParameterShape Shape => ParameterShape.Gcm;

    public override bool Multipart => true;

    public override bool MayNeedInputTwice(Use use) => use == Use.Decrypt;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (GcmTag.Check(use, call.Bits, mode) is { IsOk: false } refused)
        {
            return refused;
        }

        return call.Iv.GetValueOrDefault().IsEmpty ? Outcome.Ok : MechanismRefusals.IvUnwanted;
    }

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: 0, Add: use is Use.Encrypt or Use.Wrap ? IvSize + TagSize(call) : 0, Block: 1, MaxInput: 0);

    protected override bool IsCiphertextLengthValid(in MechanismCall call, int length) => length >= IvSize + TagSize(call);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var length = IvSize + data.Length + TagSize(call);
        var result = output.GetExactSpan(length);
        RandomSource.Fill(result[..IvSize]);
        Aead.Seal(key.Value, result[..IvSize], call.Aad.GetValueOrDefault().Span, data, result[IvSize..]);
        output.Advance(length);
        return DrawnIv.None;
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written)
    {
        written = data.Length - IvSize - TagSize(call);
        return Aead.TryOpen(key.Value, data[..IvSize], call.Aad.GetValueOrDefault().Span, data[IvSize..], output[..written]);
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        if (use == Use.Decrypt)
        {
            // Copy the AAD, because the request's memory is freed before the operation ends.
            var copy = call with { Aad = call.Aad.GetValueOrDefault().ToArray() };
            var decryptWhole = CreateFinalStep(use, copy, mode);
            return new GcmDecryption((SecretKey)key!, iv: null, copy.Aad!.Value, TagSize(call), decryptWhole);
        }

        var iv = new byte[IvSize];
        RandomSource.Fill(iv);
        var cipher = new AeadSealStream(((SecretKey)key!).Value, iv, call.Aad.GetValueOrDefault().Span);
        return new GcmEncryption(cipher, TagSize(call), DrawnIv.None, prefix: iv);
    }

    private static int TagSize(in MechanismCall call) => (int)(call.Bits!.Value / 8);
}
