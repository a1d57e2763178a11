using Strongroom.Wire;

namespace Strongroom.KeyFiles.Importing;

/// <summary>A crypto user's session, through the .NET client or the PKCS#11 library.</summary>
public interface IImportTarget
{
    /// <summary>Omits the keys of other users, because these can withdraw them.</summary>
    Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query);

    /// <summary>Whether the user can see such an object.</summary>
    Task<bool> HasAsync(WireAttribute[] query);

    Task<byte[]> ReadAsync(ulong handle, ulong type);

    /// <summary>Returns null if the key may not sign. Only targets that import secret keys need this.</summary>
    Task<byte[]?> TryHmacSha256Async(ulong handle, byte[] data) => Task.FromResult<byte[]?>(null);

    /// <summary>Sends a key to the HSM in wrapped form.</summary>
    Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes);

    Task<ulong> CreateAsync(WireAttribute[] attributes);

    Task DestroyAsync(ulong handle);
}
