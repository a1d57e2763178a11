using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Strongroom.Files;

/// <summary>Clears a secret at the end of a <c>using</c> block, however the block ends.</summary>
public readonly struct ClearedBytes(ReadOnlyMemory<byte> bytes) : IDisposable
{
    public ReadOnlyMemory<byte> Bytes => bytes;

    public void Dispose() => CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(bytes).Span);
}
