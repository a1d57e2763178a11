namespace Strongroom.Crypto;

/// <summary>Encrypts or decrypts data that arrives in parts with a block cipher. Not thread-safe.</summary>
public sealed unsafe class CipherStream : SafeHandle
{
    private readonly int _blockSize;

    /// <summary>Starts. libcrypto keeps its own key schedule and clears it.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="iv">As long as the mode needs.</param>
    /// <param name="padding">Whether to use PKCS#7 padding.</param>
    public CipherStream(CipherAlgorithm algorithm, bool encrypts, ReadOnlySpan<byte> key, ReadOnlySpan<byte> iv, bool padding)
        : base(0, ownsHandle: true)
    {
        _blockSize = algorithm.BlockSize;
        SetHandle(BlockCipher.CreateContext(algorithm, encrypts, key, iv, padding));
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>Maximum number of bytes that <see cref="Update"/> writes for an input of this length.</summary>
    public int OutputBound(int input) => checked(input + _blockSize);

    /// <summary>Returns the number of bytes written. The output needs <see cref="OutputBound"/> bytes.</summary>
    public int Update(ReadOnlySpan<byte> data, Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, OutputBound(data.Length));
        fixed (byte* input = data)
        fixed (byte* result = output)
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(handle, result, &written, input, data.Length), "EVP_CipherUpdate");
            return written;
        }
    }

    /// <summary>Ends the operation. After this, the stream can only be disposed.</summary>
    /// <param name="output">At least one block.</param>
    /// <returns>False if the length of the whole input or the padding of the decrypted data is wrong.</returns>
    public bool TryFinish(Span<byte> output, out int written)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, _blockSize);
        fixed (byte* result = output)
        {
            int count;
            var isFinished = LibCrypto.EVP_CipherFinal_ex(handle, result, &count) == 1;
            if (!isFinished)
            {
                LibCrypto.ERR_clear_error();
            }

            written = isFinished ? count : 0;
            return isFinished;
        }
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_CIPHER_CTX_free(handle);
        return true;
    }
}
