namespace Strongroom.Store;

/// <summary>The store's content is not what was written.</summary>
/// <param name="what">The damaged file, record or head.</param>
public sealed class StoreDamagedException(string what, string found, Exception? inner = null) : StoreException($"{what}: {found}", inner)
{
    public string What { get; } = what;
}
