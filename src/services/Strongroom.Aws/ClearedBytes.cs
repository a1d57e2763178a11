using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Strongroom.Aws;

/// <summary>Clears a plaintext, or a body that may contain one, however its call ends.</summary>
public readonly record struct ClearedBytes(ReadOnlyMemory<byte> Bytes) : IDisposable
{
    public void Dispose() => CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(Bytes).Span);
}
