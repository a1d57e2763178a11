namespace Strongroom.Crypto;

/// <summary>
/// Computes a message authentication code of data that arrives in parts: HMAC (FIPS 198-1) or AES-CMAC (SP 800-38B). libcrypto keeps its
/// own copy of the key and clears it. Not thread-safe.
/// </summary>
public sealed unsafe class MacStream : SafeHandle
{
    private const int CmacSize = 16;

    private MacStream(nint context, int size)
        : base(0, ownsHandle: true)
    {
        SetHandle(context);
        Size = size;
    }

    /// <summary>Length of the code, in bytes.</summary>
    public int Size { get; }

    public override bool IsInvalid => handle == 0;

    /// <summary>Starts an HMAC with a key of any length.</summary>
    public static MacStream Hmac(DigestAlgorithm algorithm, ReadOnlySpan<byte> key) => new(Crypto.Hmac.CreateContext(algorithm, key), algorithm.Size);

    /// <summary>Starts an AES-CMAC with a key of 16, 24 or 32 bytes.</summary>
    public static MacStream AesCmac(ReadOnlySpan<byte> key) => new(Cmac.CreateContext(key), CmacSize);

    public void Update(ReadOnlySpan<byte> data)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Crypto.Hmac.Update(handle, data);
    }

    /// <summary>Starts a new MAC, faster than a new stream. The key may differ, but must not be empty.</summary>
    public void Restart(ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfZero(key.Length);
        fixed (byte* start = key)
        {
            LibCrypto.Must(LibCrypto.EVP_MAC_init(handle, start, (nuint)key.Length, null), "EVP_MAC_init");
        }
    }

    /// <summary>Returns the code. After this, the stream can only be restarted or disposed.</summary>
    /// <param name="output">At least <see cref="Size"/> bytes; exactly that many are written.</param>
    public void Finish(Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Crypto.Hmac.Finish(handle, Size, output);
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_MAC_CTX_free(handle);
        return true;
    }
}
