using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Authorization;

/// <summary>The open key of an object, in the cache.</summary>
/// <param name="material">The key. The cache has one reference, and every user another one.</param>
internal sealed class LiveKey(ulong version, KeyMaterial material) : IShared
{
    public ulong Version { get; } = version;

    public KeyMaterial Material { get; } = material;

    public bool TryRetain() => Material.TryRetain();

    public void Release() => Material.Release();
}
