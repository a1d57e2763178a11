using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.Tss;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>
/// An HSM's identity key in the TPM, which signs quotes. The TPM derives it from its own seed and the HSM's id each time. So the key needs no
/// room in the TPM, never leaves it, and is lost when the TPM is cleared. See docs/internals/decisions/0031-two-identity-keys.md.
/// </summary>
internal static unsafe class TpmIdentity
{
    // The firmware measures the boot into these PCRs.
    private static readonly int[] FirmwarePcrs = [0, 1, 2, 3, 4, 5, 6, 7];

    // TPM_ALG_NULL: the key's own scheme. The rest is room for the union of TPMT_SIG_SCHEME.
    private static ReadOnlySpan<ushort> SchemeOfKey => [0x10, 0, 0, 0];

    public static byte[] PublicKey(TpmSlot slot, string hsm) => slot.Use(tpm => DeriveKey(tpm, hsm).PublicKey);

    /// <summary>Signs the nonce, the firmware's PCRs, and the PCRs to which the root key is bound.</summary>
    public static TpmQuote Quote(TpmSlot slot, string hsm, ReadOnlyMemory<byte> nonce) =>
        slot.Use(tpm =>
        {
            var (key, publicKey) = DeriveKey(tpm, hsm);
            int[] pcrs = [.. FirmwarePcrs.Union(slot.Pcrs.Keys).Order()];
            byte[] values = [.. pcrs.SelectMany(pcr => SealedObject.ReadPcr(tpm, pcr))];
            using var data = TpmStructures.SizedBuffer(nonce.Span);
            tpm.Check(Esys_Quote(tpm.Context, key, Password, None, None, data.Span, SchemeOfKey, TpmStructures.Pcrs(pcrs), out var quote, out var signature));
            var (r, s) = TpmStructures.TakeSignature(signature);
            var der = new AsnWriter(AsnEncodingRules.DER);
            using (der.PushSequence())
            {
                der.WriteInteger(new BigInteger(r, isUnsigned: true, isBigEndian: true));
                der.WriteInteger(new BigInteger(s, isUnsigned: true, isBigEndian: true));
            }

            return new TpmQuote(TpmStructures.Take(quote), der.Encode(), publicKey, values);
        });

    /// <summary>Proves that the key is in the TPM that its maker has certified.</summary>
    /// <returns>The content of the challenge. Null if the challenge is for another TPM or another key.</returns>
    public static byte[]? OpenChallenge(TpmSlot slot, string hsm, ReadOnlyMemory<byte> credential, ReadOnlyMemory<byte> seed) =>
        slot.Use(tpm => TpmEndorsement.TryOpenChallenge(tpm, DeriveKey(tpm, hsm).Handle, credential.Span, seed.Span));

    private static (uint Handle, byte[] PublicKey) DeriveKey(TpmConnection tpm, string hsm)
    {
        var empty = TpmStructures.NewEmpty;
        var template = TpmStructures.AttestationKey(SHA256.HashData(Encoding.UTF8.GetBytes(hsm)));
        byte* publicPart;
        tpm.Check(Esys_CreatePrimary(tpm.Context, Owner, Password, None, None, empty, template, empty, empty, out var handle, &publicPart, 0, 0, 0));
        var (x, y) = TpmStructures.TakePoint(publicPart);
        var point = new ECPoint { X = x, Y = y };
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = point });
        return (tpm.UnloadOnDispose(handle), key.ExportSubjectPublicKeyInfo());
    }
}
