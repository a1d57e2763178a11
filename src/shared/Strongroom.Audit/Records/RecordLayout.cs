namespace Strongroom.Audit.Records;

/// <summary>
/// Constants of the file format, which docs/reference/audit-format.md describes completely. A segment consists of 8 magic bytes and records. A record
/// consists of its length (2 bytes, little-endian, for the whole record), its kind (1 byte), its fields (see <see cref="RecordWriter"/>),
/// and a tag. The tag is the first 16 bytes of the hash chain's value after the record.
/// That value has 32 bytes: it is the SHA-256 of the previous value and the record without its tag. The first record of a segment contains
/// the value with which the chain continues.
/// </summary>
public static class RecordLayout
{
    /// <summary>Version of this format. The first record of every segment contains it.</summary>
    public const uint Version = 1;

    public const int LengthSize = 2;
    public const int PrefixSize = 3;
    public const int TagSize = 16;

    /// <summary>Length of the shortest possible record in bytes, which has no fields.</summary>
    public const int MinSize = PrefixSize + TagSize;

    /// <summary>Length of the longest possible record in bytes. A reader needs no larger buffer.</summary>
    public const int MaxSize = 1024;

    /// <summary>The longest user name, detail or address, in bytes.</summary>
    public const int MaxTextLength = 160;

    /// <summary>The longest signature of a head, in bytes (RSA-4096).</summary>
    public const int MaxSignatureLength = 512;

    /// <summary>The first bytes of a segment.</summary>
    public static ReadOnlySpan<byte> Magic => "SRAUDIT1"u8;

    /// <summary>The value of the hash chain before the first record of a log.</summary>
    public static AuditDigest Origin => default;
}
