using System.Security.Cryptography;

namespace Strongroom.Crypto;

// A copy of a secret for one call of BouncyCastle, which accepts only arrays. It is pinned, so that the garbage collector makes no further
// copies, and it is wiped afterwards.
internal readonly ref struct PinnedCopy
{
    public PinnedCopy(ReadOnlySpan<byte> secret)
    {
        Bytes = GC.AllocateUninitializedArray<byte>(secret.Length, pinned: true);
        secret.CopyTo(Bytes);
    }

    public byte[] Bytes { get; }

    public void Dispose() => CryptographicOperations.ZeroMemory(Bytes);
}
