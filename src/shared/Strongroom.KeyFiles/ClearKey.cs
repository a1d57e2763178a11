namespace Strongroom.KeyFiles;

/// <summary>A key before it is wrapped: the PKCS#8 of a private key, or the bytes of a secret key. It is cleared when disposed.</summary>
/// <param name="bytes">The key. This object takes ownership of the array and clears it.</param>
public sealed class ClearKey(ulong keyClass, ulong type, byte[] bytes) : IDisposable
{
    /// <summary>The CKO_ number.</summary>
    public ulong Class { get; } = keyClass;

    /// <summary>The CKK_ number.</summary>
    public ulong Type { get; } = type;

    /// <summary>The SubjectPublicKeyInfo. Null for a secret key.</summary>
    public byte[]? PublicKey { get; init; }

    /// <summary>Notes for the user, such as the parts of the file that are left out.</summary>
    public string[] Notes { get; init; } = [];

    public ReadOnlySpan<byte> Bytes => bytes;

    public void Dispose() => CryptographicOperations.ZeroMemory(bytes);
}
