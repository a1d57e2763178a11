using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SR_RSA_PKCS_IMPLICIT_REJECTION, our own mechanism: RSAES-PKCS1-v1_5 decryption (RFC 8017 7.2.2) that returns a substitute message for
// wrong padding, as in draft-irtf-cfrg-rsa-guidance. Only in NON_FIPS clusters.
// All implementations that have the key must return the same substitute, because a difference shows that the padding was wrong. libcrypto
// computes it only from version 3.2 on, so it is derived here with HMAC.
public sealed class RsaPkcsImplicitRejection() : Mechanism(Ckm.SrRsaPkcsImplicitRejection, "CKM_SR_RSA_PKCS_IMPLICIT_REJECTION")
{
    private const int HashSize = 32;
    private const int LengthCandidates = 128;

    public override MechanismFlags Flags => MechanismFlags.Decrypt;

    public override KeySizes KeySizes => KeySizes.Rsa;

    public override FipsApproval Approval => FipsApproval.None;

    public override bool IsPkcs1Decryption(Use use) => use == Use.Decrypt;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => RsaCipher.Accepts(use, objectClass, type);

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) => RsaCipher.LengthOf(use, RsaEncryption.Pkcs1, (RsaKey)key!);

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
        // These two refusals reveal nothing, because they depend only on the public key.
        var rsa = (RsaKey)key!;
        if (data.Length != rsa.Size)
        {
            return MechanismRefusals.EncryptedDataLength;
        }

        if (!rsa.IsBelowModulus(data))
        {
            return MechanismRefusals.DecryptionFailed;
        }

        using var message = SecretBuffer.Allocate(rsa.Size);
        int length = Decrypt(rsa, data, message.Span);
        output.Write(message.Span[..length]);
        return DrawnIv.None;
    }

    /// <summary>Decrypts in constant time. If the padding is wrong, writes a pseudo-random substitute.</summary>
    /// <returns>The length of the message or substitute.</returns>
    /// <param name="message">As long as the modulus.</param>
    internal static int Decrypt(RsaKey key, ReadOnlySpan<byte> ciphertext, Span<byte> message)
    {
        using var derivationKey = SecretBuffer.Allocate(HashSize);
        DeriveKey(key, ciphertext, derivationKey.Span);
        Expand(derivationKey.Span, "message"u8, message);
        var length = ChooseLength(derivationKey.Span, RsaEncryption.Pkcs1.LongestInput(key.Size));
        ShiftLeft(message, key.Size - length); // the substitute is the last `length` bytes
        return key.Evp.DecryptPkcs1OrSubstitute(ciphertext, message, length);
    }

    private static void DeriveKey(RsaKey key, ReadOnlySpan<byte> ciphertext, Span<byte> output)
    {
        using var exponent = key.Evp.ReadNumber("d", key.Size);
        using var hash = SecretBuffer.Allocate(HashSize);
        exponent.Span.Reverse(); // to big-endian
        Digest.Compute(DigestAlgorithm.Sha256, exponent.Span, hash.Span);
        Hmac.Compute(DigestAlgorithm.Sha256, hash.Span, ciphertext, output);
    }

    // Each block is the HMAC of its number, the label, and the output's length in bits.
    private static void Expand(ReadOnlySpan<byte> key, ReadOnlySpan<byte> label, Span<byte> output)
    {
        using var block = SecretBuffer.Allocate(HashSize);
        Span<byte> blockNumber = stackalloc byte[sizeof(ushort)];
        Span<byte> outputBits = stackalloc byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16BigEndian(outputBits, (ushort)(output.Length * 8));
        for (var offset = 0; offset < output.Length; offset += HashSize)
        {
            BinaryPrimitives.WriteUInt16BigEndian(blockNumber, (ushort)(offset / HashSize));
            Hmac.Compute(DigestAlgorithm.Sha256, key, blockNumber, block.Span, label, outputBits);
            block.Span[..Math.Min(HashSize, output.Length - offset)].CopyTo(output[offset..]);
        }
    }

    // Picks the substitute message's length: the last pseudo-random candidate that is not too long. It runs in
    // constant time, because an attacker who learns this length can recognize the substitute.
    private static int ChooseLength(ReadOnlySpan<byte> key, int longest)
    {
        using var candidates = SecretBuffer.Allocate(LengthCandidates * sizeof(ushort));
        Expand(key, "length"u8, candidates.Span);
        var mask = (2 << BitOperations.Log2((uint)longest + 1)) - 1; // as many one bits as longest + 1 has bits
        var length = 0;
        for (var offset = 0; offset < candidates.Length; offset += sizeof(ushort))
        {
            var candidate = BinaryPrimitives.ReadUInt16BigEndian(candidates.Span[offset..]) & mask;
            var tooLongMask = (longest - candidate) >> 31; // all ones if it is too long, else 0
            length = (length & tooLongMask) | (candidate & ~tooLongMask);
        }

        return length;
    }

    // Shifts by 1, 2, 4, ... bytes where the distance has that bit. Timing and memory accesses don't reveal it.
    private static void ShiftLeft(Span<byte> bytes, int distance)
    {
        for (var step = 1; step < bytes.Length; step *= 2)
        {
            var moveMask = -(distance & step) >> 31; // all ones if the distance has this bit, else 0
            for (var at = 0; at + step < bytes.Length; at++)
            {
                bytes[at] = (byte)((bytes[at + step] & moveMask) | (bytes[at] & ~moveMask));
            }
        }
    }
}
