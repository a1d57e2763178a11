using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Attributes;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>A key before it is wrapped: the PKCS#8 of a private key, or the bytes of a secret key. It is cleared when disposed.</summary>
/// <param name="keyClass">The class: private or secret key.</param>
/// <param name="type">The CKK_ number.</param>
/// <param name="bytes">The key. This object takes ownership of the array and clears it.</param>
internal sealed class ClearKey(KeyClass keyClass, ulong type, byte[] bytes) : IDisposable
{
    public KeyClass Class { get; } = keyClass;

    /// <summary>The CKK_ number.</summary>
    public ulong Type { get; } = type;

    public ReadOnlySpan<byte> Bytes => bytes;

    public void Dispose() => CryptographicOperations.ZeroMemory(bytes);
}
