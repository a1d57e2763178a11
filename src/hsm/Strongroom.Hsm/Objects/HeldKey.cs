namespace Strongroom.Hsm.Objects;

/// <summary>Marks a key as used by an operation, until this object is disposed. See <see cref="KeysInUse"/>.</summary>
internal sealed class HeldKey(KeysInUse keys, KeysInUse.Entry entry) : IDisposable
{
    private bool _disposed;

    public ObjectHandle Handle => entry.Handle;

    /// <summary>The state of the key when it was destroyed; null if it still exists.</summary>
    public HsmObject? Destroyed => entry.Last;

    public void Dispose()
    {
        if (!_disposed)
        {
            _disposed = true;
            keys.Release(entry);
        }
    }
}
