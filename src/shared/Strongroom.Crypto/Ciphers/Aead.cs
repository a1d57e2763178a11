namespace Strongroom.Crypto;

/// <summary>
/// AES-GCM (SP 800-38D) in one call. The encrypted form is the ciphertext followed by the tag. Each call creates, clears and frees its own
/// libcrypto context, so that no key schedule stays in memory after the call.
/// </summary>
public static unsafe class Aead
{
    /// <summary>Size of the nonce in everything that Strongroom encrypts for itself, in bytes.</summary>
    public const int NonceSize = 12;

    /// <summary>Size of the tag in everything that Strongroom encrypts for itself, in bytes.</summary>
    public const int TagSize = 16;

    /// <summary>Size of the key in everything that Strongroom encrypts for itself, in bytes.</summary>
    public const int KeySize = 32;

    /// <summary>The longest nonce that libcrypto accepts, in bytes.</summary>
    public const int MaxNonceSize = 128;

    /// <summary>Encrypts. The tag's length is the output's length minus the plaintext's.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="nonce">1 to 128 bytes. Never use a nonce twice with the same key.</param>
    /// <param name="plaintext">Up to 2^31 - 17 bytes.</param>
    /// <param name="output">Plaintext plus 4, 8 or 12 to 16 bytes. It must not overlap the plaintext, unless both start at the same byte.</param>
    public static void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated, ReadOnlySpan<byte> plaintext, Span<byte> output)
    {
        var tagSize = CheckTagSize(output.Length - plaintext.Length);
        fixed (byte* input = plaintext)
        fixed (byte* result = output)
        {
            var context = CreateContext(key, nonce, associated, encrypt: true);
            using var contextOwner = new NativeOwner(context, LibCrypto.EVP_CIPHER_CTX_free);
            int written;
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(context, result, &written, input, plaintext.Length), "EVP_CipherUpdate");
            LibCrypto.Must(LibCrypto.EVP_CipherFinal_ex(context, result + written, &written), "EVP_CipherFinal_ex");
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadGetTag, tagSize, result + plaintext.Length), "EVP_CTRL_AEAD_GET_TAG");
        }
    }

    /// <summary>Decrypts. If the tag is wrong, returns false and clears the unauthenticated output.</summary>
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
        var tagSize = CheckTagSize(ciphertext.Length - output.Length);
        fixed (byte* input = ciphertext)
        fixed (byte* result = output)
        {
            var context = CreateContext(key, nonce, associated, encrypt: false);
            using var contextOwner = new NativeOwner(context, LibCrypto.EVP_CIPHER_CTX_free);
            int written;
            var scratch = stackalloc byte[16];
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadSetTag, tagSize, input + output.Length), "EVP_CTRL_AEAD_SET_TAG");
            // An empty span has no address, but libcrypto needs one.
            var to = result is null ? scratch : result;
            var from = result is null ? scratch : input;
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(context, to, &written, from, output.Length), "EVP_CipherUpdate");
            if (LibCrypto.EVP_CipherFinal_ex(context, scratch, &written) == 1)
            {
                return true;
            }

            LibCrypto.ERR_clear_error();
            output.Clear();
            return false;
        }
    }

    internal static int CheckTagSize(int size) =>
        size is 4 or 8 or (>= 12 and <= 16)
            ? size
            : throw new ArgumentOutOfRangeException(nameof(size), size, "A GCM tag has 4, 8 or 12 to 16 bytes (SP 800-38D 5.2.1.2).");

    internal static void Update(nint context, ReadOnlySpan<byte> data, Span<byte> output)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(output.Length, data.Length);
        if (data.IsEmpty)
        {
            return;
        }

        fixed (byte* input = data)
        fixed (byte* result = output)
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(context, result, &written, input, data.Length), "EVP_CipherUpdate");
        }
    }

    internal static nint CreateContext(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated, bool encrypt)
    {
        ArgumentOutOfRangeException.ThrowIfZero(nonce.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nonce.Length, MaxNonceSize);
        var cipher = CipherAlgorithm.AesGcm.FetchHandle(key.Length);
        var context = LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_new(), "EVP_CIPHER_CTX_new");
        fixed (byte* keyStart = key)
        fixed (byte* nonceStart = nonce)
        fixed (byte* associatedStart = associated)
        {
            int ignored;
            var direction = encrypt ? 1 : 0;
            // libcrypto expects a nonce of 12 bytes. Any other length must be set before the nonce.
            var started =
                nonce.Length == NonceSize
                    ? LibCrypto.EVP_CipherInit_ex2(context, cipher, keyStart, nonceStart, direction, null) == 1
                    : LibCrypto.EVP_CipherInit_ex2(context, cipher, null, null, direction, null) == 1
                        && LibCrypto.EVP_CIPHER_CTX_ctrl(context, LibCrypto.CtrlAeadSetIvLength, nonce.Length, null) == 1
                        && LibCrypto.EVP_CipherInit_ex2(context, 0, keyStart, nonceStart, direction, null) == 1;
            var isReady = started && (associated.IsEmpty || LibCrypto.EVP_CipherUpdate(context, null, &ignored, associatedStart, associated.Length) == 1);
            if (!isReady)
            {
                LibCrypto.EVP_CIPHER_CTX_free(context);
                throw LibCrypto.Failure("AES-GCM");
            }
        }

        return context;
    }
}
