namespace Strongroom.Crypto;

/// <summary>
/// Secret bytes in locked memory (<see cref="SecretArena"/>), zeroed when disposed. There is no <c>ToString</c>, and no method that copies
/// the bytes to an array.
/// There is no finalizer on purpose. A span does not keep its buffer alive, so a finalizer could free memory that a cipher is still
/// reading. That would be worse than a leak. So every owner must dispose the buffer, and owners of shared buffers must count references.
/// Declare every new buffer with <c>using</c>, and pass it on with <see cref="Move"/>. Then no refusal or exception can leak it.
/// </summary>
public sealed unsafe class SecretBuffer : IDisposable
{
    private byte* _block;

    private SecretBuffer(int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        _block = SecretArena.Allocate(length);
        Length = length;
    }

    private SecretBuffer(byte* block, int length)
    {
        _block = block;
        Length = length;
    }

    /// <summary>Length in bytes.</summary>
    public int Length { get; }

    /// <summary>The bytes. Valid until <see cref="Dispose"/>.</summary>
    /// <exception cref="ObjectDisposedException">The buffer was disposed.</exception>
    public Span<byte> Span => _block is not null ? new Span<byte>(_block, Length) : throw new ObjectDisposedException(nameof(SecretBuffer));

    internal byte* Pointer => _block is not null ? _block : throw new ObjectDisposedException(nameof(SecretBuffer));

    /// <summary>Allocates a buffer of zeros. The length may be 0.</summary>
    /// <exception cref="SecretArenaFullException">There is no free block of this size.</exception>
    public static SecretBuffer Allocate(int length) => new(length);

    /// <summary>Copies the bytes into a new buffer. The caller must clear the source.</summary>
    public static SecretBuffer CopyOf(ReadOnlySpan<byte> source)
    {
        using var copy = new SecretBuffer(source.Length);
        source.CopyTo(copy.Span);
        return copy.Move();
    }

    /// <summary>Allocates a buffer of random bytes.</summary>
    public static SecretBuffer Random(int length)
    {
        using var buffer = new SecretBuffer(length);
        RandomSource.FillSecret(buffer.Span);
        return buffer.Move();
    }

    /// <summary>Returns a buffer that owns these bytes from now on, without copying them. This buffer then counts as disposed.</summary>
    /// <exception cref="ObjectDisposedException">The buffer was disposed.</exception>
    public SecretBuffer Move()
    {
        var moved = new SecretBuffer(Pointer, Length);
        _block = null;
        return moved;
    }

    public void Dispose()
    {
        var block = _block;
        _block = null;
        if (block is not null)
        {
            SecretArena.Free(block, Length);
        }
    }
}
