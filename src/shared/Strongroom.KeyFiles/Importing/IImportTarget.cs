using Strongroom.Wire;

namespace Strongroom.KeyFiles.Importing;

/// <summary>A crypto user's session, through the .NET client or the PKCS#11 library.</summary>
public interface IImportTarget
{
    /// <summary>Omits the keys of other users, because these can withdraw them.</summary>
    Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query);

    /// <summary>Returns the CKR_ number of an HSM's refusal, or null for another failure.</summary>
    ulong? ResultOf(Exception failure);

    Task<byte[]> ReadAsync(ulong handle, ulong type);

    /// <summary>Signs a constant. Null if the key may not sign. Only imports of secret keys need this.</summary>
    Task<byte[]?> TryMacAsync(ulong handle, ulong mechanism) => Task.FromResult<byte[]?>(null);

    /// <summary>Sends a key to the HSM in wrapped form.</summary>
    Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes);

    Task<ulong> CreateAsync(WireAttribute[] attributes);

    Task DestroyAsync(ulong handle);
}
