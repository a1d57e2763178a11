namespace Strongroom.Crypto;

/// <summary>Encrypts data that arrives in parts with AES-GCM. Not thread-safe.</summary>
public sealed unsafe class AeadSealStream : SafeHandle
{
    /// <summary>Starts to encrypt. libcrypto keeps its own key schedule and clears it.</summary>
    /// <param name="key">16, 24 or 32 bytes.</param>
    /// <param name="nonce">1 to 128 bytes. Never use a nonce twice with the same key.</param>
    public AeadSealStream(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated)
        : base(0, ownsHandle: true) => SetHandle(Aead.CreateContext(key, nonce, associated, encrypt: true));

    public override bool IsInvalid => handle == 0;

    /// <summary>Encrypts the next part. The output must be as long as the data.</summary>
    public void Update(ReadOnlySpan<byte> data, Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Aead.Update(handle, data, output);
    }

    /// <summary>Ends the encryption and returns the tag. After this, the stream can only be disposed.</summary>
    /// <param name="tag">4, 8 or 12 to 16 bytes.</param>
    public void Finish(Span<byte> tag)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Aead.CheckTagSize(tag.Length);
        var scratch = stackalloc byte[16];
        fixed (byte* output = tag)
        {
            int written;
            LibCrypto.Must(LibCrypto.EVP_CipherFinal_ex(handle, scratch, &written), "EVP_CipherFinal_ex");
            LibCrypto.Must(LibCrypto.EVP_CIPHER_CTX_ctrl(handle, LibCrypto.CtrlAeadGetTag, tag.Length, output), "EVP_CTRL_AEAD_GET_TAG");
        }
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_CIPHER_CTX_free(handle);
        return true;
    }
}
