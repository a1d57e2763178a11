using System.Buffers.Binary;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>The parts of a TPM's quote that are checked: TPMS_ATTEST in the TPM 2.0 Library, part 2, 10.12.</summary>
/// <param name="Pcrs">The numbers of the quoted PCRs in the SHA-256 bank, in ascending order.</param>
/// <param name="PcrDigest">The SHA-256 of their values.</param>
internal sealed record QuoteStatement(byte[] Nonce, int[] Pcrs, byte[] PcrDigest)
{
    private const int ClockAndFirmwareLength = 17 + 8;

    /// <summary>Returns null if the bytes are not a quote of one bank with SHA-256.</summary>
    public static QuoteStatement? Parse(ReadOnlySpan<byte> bytes)
    {
        // A quote begins with TPM_GENERATED_VALUE (4 bytes), TPM_ST_ATTEST_QUOTE (2), the signer's name and the nonce.
        // The first value proves that the TPM wrote the data: a restricted key signs no outside data that begins so.
        if (
            bytes is not [0xFF, 0x54, 0x43, 0x47, 0x80, 0x18, .. var rest]
            || !TryTakeSized(ref rest, out _)
            || !TryTakeSized(ref rest, out var nonce)
            || rest.Length < ClockAndFirmwareLength
        )
        {
            return null;
        }

        // One bank (4 bytes), SHA-256 (0x000B), a PCR mask of 3 bytes, and a digest of 32 bytes.
        if (rest[ClockAndFirmwareLength..] is not [0, 0, 0, 1, 0, 0x0B, 3, var low, var middle, var high, 0, 32, .. { Length: 32 } digest])
        {
            return null;
        }

        var pcrMask = low | (middle << 8) | (high << 16);
        var selectedPcrs = Enumerable.Range(0, 24).Where(pcr => (pcrMask & (1 << pcr)) != 0);
        return new QuoteStatement(nonce, [.. selectedPcrs], digest.ToArray());
    }

    // Reads a TPM2B (a 16-bit length and that many bytes), and advances past it.
    private static bool TryTakeSized(ref ReadOnlySpan<byte> rest, out byte[] content)
    {
        var isWhole = BinaryPrimitives.TryReadUInt16BigEndian(rest, out var length) && rest.Length >= 2 + length;
        content = isWhole ? rest.Slice(2, length).ToArray() : [];
        rest = isWhole ? rest[(2 + length)..] : [];
        return isWhole;
    }
}
