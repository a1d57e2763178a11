using System.Security.Cryptography;

namespace Strongroom.Aws.Serving;

/// <summary>Generates request ids: UUIDs that need not be secret. Bulk random reads save system calls.</summary>
internal static class RequestId
{
    private const int Size = 16;
    private const int IdsPerRead = 256;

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
