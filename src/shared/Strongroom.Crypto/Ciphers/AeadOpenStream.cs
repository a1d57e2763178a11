namespace Strongroom.Crypto;

/// <summary>
/// Decrypts AES-GCM data that arrives in parts. The output is not authenticated until <see cref="TryFinish"/> returns true, so callers must
/// not release any of it before that (SP 800-38D 7.2). Not thread-safe.
/// </summary>
public sealed unsafe class AeadOpenStream : SafeHandle
{
    /// <summary>Starts to decrypt. libcrypto keeps its own key schedule and clears it.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="nonce">1 to 128 bytes.</param>
    /// <param name="associated">Authenticated but not encrypted.</param>
    public AeadOpenStream(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated)
        : base(0, ownsHandle: true) => SetHandle(Aead.Start(key, nonce, associated, encrypt: false));

    public override bool IsInvalid => handle == 0;

    /// <summary>Decrypts the next part.</summary>
    /// <param name="data">Ciphertext.</param>
    /// <param name="output">The plaintext, as long as the ciphertext.</param>
    public void Update(ReadOnlySpan<byte> data, Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfNotEqual(output.Length, data.Length);
        if (data.IsEmpty)
        {
            return;
        }

        fixed (
            byte* input = data,
                result = output
        )
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CipherUpdate(handle, result, &written, input, data.Length), "EVP_CipherUpdate");
        }
    }

    /// <summary>Ends the decryption. After this, the stream can only be disposed.</summary>
    /// <param name="tag">4, 8 or 12 to 16 bytes.</param>
    /// <returns>Whether the whole ciphertext and the associated data are authentic.</returns>
    public bool TryFinish(ReadOnlySpan<byte> tag)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Aead.CheckTag(tag.Length);
        var nothing = stackalloc byte[16];
        fixed (byte* given = tag)
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(handle, LibCrypto.CtrlAeadSetTag, tag.Length, given), "EVP_CTRL_AEAD_SET_TAG");
            var isAuthentic = LibCrypto.EVP_CipherFinal_ex(handle, nothing, &written) == 1;
            LibCrypto.ERR_clear_error();
            return isAuthentic;
        }
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_CIPHER_CTX_free(handle);
        return true;
    }
}
