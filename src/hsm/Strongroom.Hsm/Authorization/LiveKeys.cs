using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Authorization;

/// <summary>A limited cache of open keys. Others stay encrypted in memory, and opening one takes 6 to 18 µs.</summary>
internal sealed class LiveKeys(int capacity) : IDisposable
{
    private readonly OpenedCache<ObjectHandle, LiveKey> _live = new(capacity);

    public int Count => _live.Count;

    /// <summary>Returns a reference to the open key. Opens the key if necessary. The caller must release the reference.</summary>
    public KeyMaterial Retain(HsmObject item, Func<HsmObject, KeyMaterial> open)
    {
        if (_live.Retain(item.Handle) is { } live)
        {
            if (live.Version == item.Version)
            {
                return live.Material;
            }

            live.Release();
        }

        KeyMaterial material = open(item);
        material.TryRetain(); // The caller's reference. The cache gets the first one.
        _live.AddOrReplace(item.Handle, new LiveKey(item.Version, material));
        return material;
    }

    /// <summary>Removes a key that was destroyed or changed. It is closed when its last user releases it.</summary>
    public void Forget(ObjectHandle handle) => _live.Forget(handle);

    public void Dispose() => _live.Dispose();

    // The cache has one reference to the material, and every user another one.
    private sealed record LiveKey(ulong Version, KeyMaterial Material) : IShared
    {
        public bool TryRetain() => Material.TryRetain();

        public void Release() => Material.Release();
    }
}
