namespace Strongroom.Store;

/// <summary>A kind of store, for example SQLite. The HSM process has a list of all kinds; nothing else depends on the kind.</summary>
public interface IStoreKind
{
    /// <summary>Whether a location in <c>hsm.json</c> refers to a store of this kind.</summary>
    bool Handles(string location);

    ValueTask<bool> ExistsAsync(string location, CancellationToken cancel);

    /// <summary>The folder on this machine whose disk the store uses; null if the store is on other machines.</summary>
    string? Folder(string location);

    /// <summary>The command with which an administrator can delete the store, for messages.</summary>
    string DescribeRemoval(string location);

    /// <summary>Creates an empty store.</summary>
    /// <exception cref="IOException">Something exists at the location already.</exception>
    ValueTask CreateAsync(string location, CancellationToken cancel);

    /// <exception cref="StoreDamagedException">The store does not exist or can't be read.</exception>
    ValueTask<IStore> OpenAsync(string location, CancellationToken cancel);
}
