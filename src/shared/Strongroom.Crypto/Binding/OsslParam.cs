namespace Strongroom.Crypto.Binding;

// OSSL_PARAM of <openssl/core.h>: the form in which OpenSSL 3 receives parameters. Keys are UTF-8 literals, which are part of the
// program and never move.
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct OsslParam
{
    private const uint Integer = 1;
    private const uint UnsignedInteger = 2;
    private const uint Utf8String = 4;
    private const uint OctetString = 5;
    private const uint Utf8Pointer = 6;

    private byte* _key;
    private uint _type;
    private void* _data;
    private nuint _size;
    private nuint _returned;

    /// <summary>Marks the end of an array of parameters.</summary>
    public static OsslParam End => default;

    /// <summary>An unsigned number of any length, in native (little-endian) byte order.</summary>
    public static OsslParam Number(ReadOnlySpan<byte> key, byte* littleEndian, int length) => Make(key, UnsignedInteger, littleEndian, length);

    public static OsslParam UInt32(ReadOnlySpan<byte> key, uint* value) => Make(key, UnsignedInteger, value, sizeof(uint));

    public static OsslParam UInt64(ReadOnlySpan<byte> key, ulong* value) => Make(key, UnsignedInteger, value, sizeof(ulong));

    public static OsslParam Int32(ReadOnlySpan<byte> key, int* value) => Make(key, Integer, value, sizeof(int));

    /// <summary>Text that is followed by a zero byte. The length does not include that byte.</summary>
    public static OsslParam Text(ReadOnlySpan<byte> key, byte* value, int length) => Make(key, Utf8String, value, length);

    /// <summary>Text from a UTF-8 literal.</summary>
    public static OsslParam Text(ReadOnlySpan<byte> key, ReadOnlySpan<byte> literal) =>
        Make(key, Utf8String, System.Runtime.CompilerServices.Unsafe.AsPointer(ref MemoryMarshal.GetReference(literal)), literal.Length);

    /// <summary>Receives a pointer to text that libcrypto owns.</summary>
    public static OsslParam TextPointer(ReadOnlySpan<byte> key, nint* target) => Make(key, Utf8Pointer, target, 0);

    public static OsslParam Octets(ReadOnlySpan<byte> key, byte* value, int length) => Make(key, OctetString, value, length);

    private static OsslParam Make(ReadOnlySpan<byte> key, uint type, void* data, int size) =>
        new()
        {
            _key = (byte*)System.Runtime.CompilerServices.Unsafe.AsPointer(ref MemoryMarshal.GetReference(key)),
            _type = type,
            _data = data,
            _size = (nuint)size,
            _returned = nuint.MaxValue, // OSSL_PARAM_UNMODIFIED
        };
}
