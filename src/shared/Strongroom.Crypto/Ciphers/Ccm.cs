namespace Strongroom.Crypto;

/// <summary>AES-CCM (SP 800-38C). One call, as it needs all lengths first. The tag follows the ciphertext.</summary>
public static unsafe class Ccm
{
    /// <summary>The shortest and longest nonce, in bytes.</summary>
    public const int MinNonceSize = 7;
    public const int MaxNonceSize = 13;

    /// <summary>Encrypts. The tag's length is the output's length minus the plaintext's.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="nonce">7 to 13 bytes. Never use a nonce twice with the same key.</param>
    /// <param name="plaintext">Less than 256^(15 - length of the nonce) bytes.</param>
    /// <param name="output">Plaintext plus 4, 6, … or 16 bytes.</param>
    public static void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated, ReadOnlySpan<byte> plaintext, Span<byte> output)
    {
        var tagSize = output.Length - plaintext.Length;
        fixed (byte* input = plaintext)
        fixed (byte* result = output)
        {
            var context = CreateContext(key, nonce, associated, plaintext.Length, tagSize, tag: null);
            using var contextOwner = new NativeOwner(context, LibCrypto.EVP_CIPHER_CTX_free);
            int written;
            var scratch = stackalloc byte[1]; // replaces the null pointer of an empty message
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(context, result, &written, input is null ? scratch : input, plaintext.Length), "EVP_CipherUpdate");
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadGetTag, tagSize, result + plaintext.Length), "EVP_CTRL_AEAD_GET_TAG");
        }
    }

    /// <summary>Decrypts. If the tag is wrong, returns false and clears the output.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="ciphertext">Ciphertext and tag. The tag's length is this length minus the output's.</param>
    public static bool TryOpen(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> associated,
        ReadOnlySpan<byte> ciphertext,
        Span<byte> output
    )
    {
        fixed (byte* input = ciphertext)
        fixed (byte* result = output)
        {
            var tagSize = ciphertext.Length - output.Length;
            var context = CreateContext(key, nonce, associated, output.Length, tagSize, tag: input + output.Length);
            using var contextOwner = new NativeOwner(context, LibCrypto.EVP_CIPHER_CTX_free);
            int written;
            var scratch = stackalloc byte[16]; // replaces the null pointer of an empty message
            var to = result is null ? scratch : result;
            var from = result is null ? scratch : input;
            if (LibCrypto.EVP_CipherUpdate(context, to, &written, from, output.Length) == 1)
            {
                return true;
            }

            LibCrypto.ERR_clear_error();
            output.Clear();
            return false;
        }
    }

    // Starts a decryption if a tag is given, and otherwise an encryption.
    // libcrypto needs the calls in this order (EVP_EncryptInit(3), "CCM Mode").
    private static nint CreateContext(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated, int length, int tagSize, byte* tag)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(nonce.Length, MinNonceSize);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nonce.Length, MaxNonceSize);
        var context = LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_new(), "EVP_CIPHER_CTX_new");
        var direction = tag is null ? 1 : 0;
        fixed (byte* keyStart = key)
        fixed (byte* nonceStart = nonce)
        fixed (byte* associatedStart = associated)
        {
            int ignored;
            var started =
                LibCrypto.EVP_CipherInit_ex2(context, CipherAlgorithm.AesCcm.FetchHandle(key.Length), null, null, direction, null) == 1
                && LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadSetIvLength, nonce.Length, null) == 1
                && LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadSetTag, tagSize, tag) == 1
                && LibCrypto.EVP_CipherInit_ex2(context, 0, keyStart, nonceStart, direction, null) == 1
                && LibCrypto.EVP_CipherUpdate(context, null, &ignored, null, length) == 1
                && (associated.IsEmpty || LibCrypto.EVP_CipherUpdate(context, null, &ignored, associatedStart, associated.Length) == 1);
            if (!started)
            {
                LibCrypto.EVP_CIPHER_CTX_free(context);
                throw LibCrypto.Failure("AES-CCM");
            }
        }

        return context;
    }
}
