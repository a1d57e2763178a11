namespace Strongroom.Crypto.Binding;

// Frees an object of libcrypto at the end of a using block.
internal readonly struct NativeOwner(nint handle, Action<nint> free) : IDisposable
{
    public void Dispose() => free(handle);
}
