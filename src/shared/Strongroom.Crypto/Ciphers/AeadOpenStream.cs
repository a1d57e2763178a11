namespace Strongroom.Crypto;

/// <summary>
/// Decrypts AES-GCM data that arrives in parts. The output is not authenticated until <see cref="TryFinish"/> returns true, so callers must
/// not release any of it before that (SP 800-38D 7.2). Not thread-safe.
/// </summary>
public sealed unsafe class AeadOpenStream : SafeHandle
{
    private readonly int _nonceLength;

    /// <summary>Starts to decrypt. libcrypto keeps its own key schedule and clears it.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="nonce">1 to 128 bytes.</param>
    public AeadOpenStream(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated)
        : base(0, ownsHandle: true)
    {
        SetHandle(Aead.CreateContext(key, nonce, associated, encrypt: false));
        _nonceLength = nonce.Length;
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>Decrypts the next part. The output must be as long as the data.</summary>
    public void Update(ReadOnlySpan<byte> data, Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Aead.Update(handle, data, output);
    }

    /// <summary>Restarts with the same key, faster than a new stream. The nonce must keep its length.</summary>
    public void Restart(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfNotEqual(nonce.Length, _nonceLength);
        fixed (byte* nonceStart = nonce)
        fixed (byte* data = associated)
        {
            int ignored;
            LibCrypto.Must(LibCrypto.EVP_CipherInit_ex2(handle, cipher: 0, key: null, nonceStart, encrypt: 0, null), "EVP_CipherInit_ex2");
            if (!associated.IsEmpty)
            {
                LibCrypto.Must(LibCrypto.EVP_CipherUpdate(handle, null, &ignored, data, associated.Length), "EVP_CipherUpdate");
            }
        }
    }

    /// <summary>Ends the decryption. After this, the stream can only be restarted or disposed.</summary>
    /// <param name="tag">4, 8 or 12 to 16 bytes.</param>
    /// <returns>Whether the whole ciphertext and the associated data are authentic.</returns>
    public bool TryFinish(ReadOnlySpan<byte> tag)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Aead.CheckTagSize(tag.Length);
        var scratch = stackalloc byte[16];
        fixed (byte* tagStart = tag)
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(handle, LibCrypto.CtrlAeadSetTag, tag.Length, tagStart), "EVP_CTRL_AEAD_SET_TAG");
            if (LibCrypto.EVP_CipherFinal_ex(handle, scratch, &written) == 1)
            {
                return true;
            }

            LibCrypto.ERR_clear_error();
            return false;
        }
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_CIPHER_CTX_free(handle);
        return true;
    }
}
