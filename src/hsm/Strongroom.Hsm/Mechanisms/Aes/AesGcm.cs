using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_GCM, PKCS#11 3.2, 6.13.10; SP 800-38D. GcmTag defines the allowed lengths of the tag.
// If the IV has 12 zero bytes, the HSM generates one (8.2.2) and returns it, in both modes. CloudHSM's programs always do this. If the HSM
// used the zeros, all their messages would have the same nonce.
// A call can name a generator for its IV (C_EncryptMessage, CK_GCM_WRAP_PARAMS). Then this generator is used, even if the IV consists of
// zeros: see MessageIv.
// Outside FIPS mode, any other IV of 1 to 128 bytes is used unchanged. The caller must never use it twice with the same key. For random
// IVs, 8.3 limits the number of messages to 2^32 for each key. FIPS mode refuses such IVs.
public sealed class AesGcm() : CipherMechanism(Ckm.AesGcm, "CKM_AES_GCM")
{
    private const int GeneratedIvSize = 12;

    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap;

    public override KeySizes KeySizes => KeySizes.Aes;

    public override ParameterShape Shape => ParameterShape.Gcm;

    public override bool Multipart => true;

    public override bool MayNeedInputTwice(Use use) => use == Use.Decrypt;

    protected override bool EncryptsMessages => true;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (GcmTag.Check(use, call.Bits, mode) is { IsOk: false } refused)
        {
            return refused;
        }

        var iv = call.Iv.GetValueOrDefault().Span;
        bool encrypts = use is Use.Encrypt or Use.Wrap;
        if (encrypts && MessageIv.NamesGenerator(call))
        {
            return CheckGeneratedIv(call, mode, iv.Length);
        }

        if (encrypts && mode == ClusterMode.Fips)
        {
            return IsAllZeroIv(iv) ? Outcome.Ok : MechanismRefusals.IvGiven; // only the HSM may choose the IV
        }

        return iv.Length is >= 1 and <= Aead.MaxNonceSize ? Outcome.Ok : MechanismRefusals.IvLength;
    }

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: 0, Add: use is Use.Encrypt or Use.Wrap ? TagSize(call) : 0, Block: 1, MaxInput: 0);

    protected override bool IsCiphertextLengthValid(in MechanismCall call, int length) => length >= TagSize(call);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var drawn = GenerateIvIfAsked(call);
        var length = data.Length + TagSize(call);
        Aead.Seal(key.Value, (drawn.Bytes ?? call.Iv!.Value).Span, call.Aad.GetValueOrDefault().Span, data, output.GetExactSpan(length));
        output.Advance(length);
        return drawn;
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written)
    {
        written = data.Length - TagSize(call);
        return Aead.TryOpen(key.Value, call.Iv!.Value.Span, call.Aad.GetValueOrDefault().Span, data, output[..written]);
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        var aesKey = (SecretKey)key!;
        if (use == Use.Decrypt)
        {
            // Copies the parameter, because the request's memory is freed before the operation ends.
            var copy = call with { Iv = call.Iv!.Value.ToArray(), Aad = call.Aad.GetValueOrDefault().ToArray() };
            return new GcmDecryption(aesKey, copy.Iv, copy.Aad!.Value, TagSize(call), CreateFinalStep(use, copy, mode));
        }

        var generatedIv = GenerateIvIfAsked(call);
        var iv = generatedIv.Bytes ?? call.Iv!.Value;
        var cipher = new AeadSealStream(aesKey.Value, iv.Span, call.Aad.GetValueOrDefault().Span);
        return new GcmEncryption(cipher, TagSize(call), generatedIv, prefix: []);
    }

    private static Outcome CheckGeneratedIv(in MechanismCall call, ClusterMode mode, int ivLength)
    {
        bool fips = mode == ClusterMode.Fips;
        if (fips && !MessageIv.IsGenerated(call))
        {
            return MechanismRefusals.IvNotGenerated;
        }

        if (ivLength is < 1 or > Aead.MaxNonceSize)
        {
            return MechanismRefusals.IvLength;
        }

        return fips ? MessageIv.Check(call, fewestBits: GeneratedIvSize * 8) : MessageIv.Check(call);
    }

    private static bool IsAllZeroIv(ReadOnlySpan<byte> iv) => iv.Length == GeneratedIvSize && !iv.ContainsAnyExcept((byte)0);

    private static DrawnIv GenerateIvIfAsked(in MechanismCall call)
    {
        if (MessageIv.NamesGenerator(call))
        {
            return MessageIv.GenerateIfAsked(call);
        }

        if (!IsAllZeroIv(call.Iv.GetValueOrDefault().Span))
        {
            return DrawnIv.None;
        }

        var iv = new byte[GeneratedIvSize];
        RandomSource.Fill(iv);
        return new DrawnIv(iv);
    }

    private static int TagSize(in MechanismCall call) => (int)(call.Bits!.Value / 8);
}
