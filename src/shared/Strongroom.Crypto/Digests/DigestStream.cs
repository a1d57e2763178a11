namespace Strongroom.Crypto;

/// <summary>Hashes data that arrives in parts. Not thread-safe.</summary>
public sealed unsafe class DigestStream : SafeHandle
{
    public DigestStream(DigestAlgorithm algorithm)
        : base(0, ownsHandle: true)
    {
        Algorithm = algorithm;
        SetHandle(LibCrypto.Must(LibCrypto.EVP_MD_CTX_new(), "EVP_MD_CTX_new"));
        LibCrypto.Must(LibCrypto.EVP_DigestInit_ex2(handle, algorithm.Handle, null), "EVP_DigestInit_ex2");
    }

    public DigestAlgorithm Algorithm { get; }

    public override bool IsInvalid => handle == 0;

    public void Update(ReadOnlySpan<byte> data)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        fixed (byte* input = data)
        {
            LibCrypto.Must(LibCrypto.EVP_DigestUpdate(handle, input, (nuint)data.Length), "EVP_DigestUpdate");
        }
    }

    /// <summary>Returns the hash. After this, the stream can be restarted or disposed.</summary>
    /// <param name="output">At least <see cref="DigestAlgorithm.Size"/> bytes.</param>
    public void Finish(Span<byte> output)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, Algorithm.Size);
        fixed (byte* result = output)
        {
            if (Algorithm.IsExtendable)
            {
                LibCrypto.Must(LibCrypto.EVP_DigestFinalXOF(handle, result, (nuint)Algorithm.Size), "EVP_DigestFinalXOF");
                return;
            }

            uint length;
            LibCrypto.Must(LibCrypto.EVP_DigestFinal_ex(handle, result, &length), "EVP_DigestFinal_ex");
        }
    }

    /// <summary>Starts a new hash, so that one stream can be used for many messages.</summary>
    public void Restart()
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        LibCrypto.Must(LibCrypto.EVP_DigestInit_ex2(handle, Algorithm.Handle, null), "EVP_DigestInit_ex2");
    }

    protected override bool ReleaseHandle()
    {
        LibCrypto.EVP_MD_CTX_free(handle);
        return true;
    }
}
