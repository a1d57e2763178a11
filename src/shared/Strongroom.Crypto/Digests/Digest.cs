namespace Strongroom.Crypto;

/// <summary>Hashes data in one call.</summary>
public static unsafe class Digest
{
    /// <param name="output">At least <see cref="DigestAlgorithm.Size"/> bytes; exactly that many are written.</param>
    public static void Compute(DigestAlgorithm algorithm, ReadOnlySpan<byte> data, Span<byte> output)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, algorithm.Size);
        if (algorithm.IsExtendable)
        {
            using var stream = new DigestStream(algorithm);
            stream.Update(data);
            stream.Finish(output);
            return;
        }

        fixed (byte* input = data)
        fixed (byte* result = output)
        {
            uint length;
            LibCrypto.Must(LibCrypto.EVP_Digest(input, (nuint)data.Length, result, &length, algorithm.Handle, 0), "EVP_Digest");
        }
    }
}
