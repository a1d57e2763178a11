using System.Security.Cryptography;

namespace Strongroom.Aws.Serving;

/// <summary>Clears a body that may contain a plaintext, however its call ends.</summary>
internal readonly record struct ClearedBytes(byte[] Bytes) : IDisposable
{
    public void Dispose() => CryptographicOperations.ZeroMemory(Bytes);
}
