namespace Strongroom.Hsm.KmsKeys;

/// <summary>Keeps the keys in memory until the process ends. This is for modules without a state directory, which exist only in tests.</summary>
internal sealed class MemoryKeyFile : ITokenKeyFile
{
    private SecretBuffer? _keys;

    public SecretBuffer? Read() => _keys is { } keys ? SecretBuffer.CopyOf(keys.Span) : null;

    public void Write(ReadOnlySpan<byte> keys)
    {
        _keys?.Dispose();
        _keys = SecretBuffer.CopyOf(keys);
    }
}
