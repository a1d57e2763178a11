using System.Security.Cryptography;

namespace Strongroom.Aws.Serving;

/// <summary>
/// Generates request ids: random UUIDs. They need not be secret. Random bytes are read for many ids at a time, because each read is a
/// system call.
/// </summary>
internal static class RequestId
{
    private const int Size = 16;
    private const int IdsPerRead = 256;

    // One buffer for each thread.
    [ThreadStatic]
    private static byte[]? _random;

    [ThreadStatic]
    private static int _used;

    public static string Next()
    {
        if (_random is null || _used == _random.Length)
        {
            _random ??= new byte[IdsPerRead * Size];
            RandomNumberGenerator.Fill(_random);
            _used = 0;
        }

        var id = _random.AsSpan(_used, Size);
        _used += Size;

        // Version and variant (RFC 9562 5.4).
        id[6] = (byte)(0x40 | (id[6] & 0x0F));
        id[8] = (byte)(0x80 | (id[8] & 0x3F));
        return new Guid(id, bigEndian: true).ToString();
    }
}
