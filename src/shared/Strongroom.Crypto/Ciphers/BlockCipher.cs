namespace Strongroom.Crypto;

/// <summary>Runs a block cipher on a whole input. Each call creates, clears and frees its own context.</summary>
public static unsafe class BlockCipher
{
    /// <summary>Encrypts, or wraps a key.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="iv">As long as the mode needs. For a wrapping mode it may be empty: then the standard's default value is used.</param>
    /// <param name="padding">Whether to use PKCS#7 padding. Wrapping modes ignore this.</param>
    /// <param name="input">The plaintext. Without padding, its length must be a multiple of the block size.</param>
    /// <param name="output">At least two blocks longer than the input.</param>
    /// <returns>Number of bytes written.</returns>
    /// <exception cref="CryptoException">The length of the input does not fit the mode.</exception>
    public static int Encrypt(
        CipherAlgorithm algorithm,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> iv,
        bool padding,
        ReadOnlySpan<byte> input,
        Span<byte> output
    ) => TryRun(algorithm, encrypts: true, key, iv, padding, input, output, out var written) ? written : throw LibCrypto.Failure("Encryption");

    /// <summary>Decrypts, or unwraps a key. On failure the output is cleared.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="output">At least two blocks longer than the input.</param>
    /// <returns>False if the length, the padding or the integrity check of the wrapped key is wrong.</returns>
    public static bool TryDecrypt(
        CipherAlgorithm algorithm,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> iv,
        bool padding,
        ReadOnlySpan<byte> input,
        Span<byte> output,
        out int written
    )
    {
        if (TryRun(algorithm, encrypts: false, key, iv, padding, input, output, out written))
        {
            return true;
        }

        LibCrypto.ERR_clear_error();
        output.Clear();
        return false;
    }

    internal static nint CreateContext(CipherAlgorithm algorithm, bool encrypts, ReadOnlySpan<byte> key, ReadOnlySpan<byte> iv, bool padding)
    {
        var usesDefaultIv = algorithm.Wraps && iv.IsEmpty;
        if (iv.Length != algorithm.IvSize && !usesDefaultIv)
        {
            throw new ArgumentOutOfRangeException(nameof(iv), iv.Length, "The length of the initialisation vector does not fit the cipher mode.");
        }

        var cipher = algorithm.FetchHandle(key.Length);
        var context = LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_new(), "EVP_CIPHER_CTX_new");
        if (algorithm.Wraps)
        {
            LibCrypto.EVP_CIPHER_CTX_set_flags(context, LibCrypto.CipherFlagWrapAllow);
        }

        fixed (byte* keyStart = key)
        fixed (byte* ivStart = iv)
        {
            var isStarted = LibCrypto.EVP_CipherInit_ex2(context, cipher, keyStart, ivStart, encrypts ? 1 : 0, null) == 1;
            var isReady = isStarted && (algorithm.Wraps || LibCrypto.EVP_CIPHER_CTX_set_padding(context, padding ? 1 : 0) == 1);
            if (!isReady)
            {
                LibCrypto.EVP_CIPHER_CTX_free(context);
                throw LibCrypto.Failure("EVP_CipherInit_ex2");
            }
        }

        return context;
    }

    private static bool TryRun(
        CipherAlgorithm algorithm,
        bool encrypts,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> iv,
        bool padding,
        ReadOnlySpan<byte> input,
        Span<byte> output,
        out int written
    )
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, input.Length + 2 * algorithm.BlockSize);
        var context = CreateContext(algorithm, encrypts, key, iv, padding);
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_CIPHER_CTX_free);
        fixed (byte* from = input)
        fixed (byte* to = output)
        {
            int updateLength;
            int finalLength = 0;
            var isUpdated = LibCrypto.EVP_CipherUpdate(context, to, &updateLength, from, input.Length) == 1;
            var isDone = isUpdated && LibCrypto.EVP_CipherFinal_ex(context, to + updateLength, &finalLength) == 1;
            written = isDone ? updateLength + finalLength : 0;
            return isDone;
        }
    }
}
