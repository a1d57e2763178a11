using System.Buffers.Binary;
using System.Text;

namespace Strongroom.Kms.Access;

/// <summary>
/// Names and values to which a ciphertext is bound. The canonical form is that of the AWS Encryption SDK. It begins with the number
/// of entries (2 bytes, big-endian). The entries follow, sorted by the UTF-8 bytes of their names. Each entry has the length of the
/// name (2 bytes), the name, the length of the value (2 bytes) and the value. An empty context is the same as none: it has no bytes.
/// </summary>
internal sealed class EncryptionContext(Dictionary<string, string> entries, byte[] canonical)
{
    private const int MaxCanonicalLength = 8192;

    public static EncryptionContext None { get; } = new([], []);

    public Dictionary<string, string> Entries { get; } = entries;

    public byte[] Canonical { get; } = canonical;

    /// <exception cref="AwsException">The context is too long.</exception>
    public static EncryptionContext Read(JsonObject input, string member = "EncryptionContext") => Of(input[member] as JsonObject);

    /// <inheritdoc cref="Read"/>
    public static EncryptionContext Of(JsonObject? given)
    {
        if (given is not { Count: > 0 })
        {
            return None;
        }

        var entries = given.ToDictionary(entry => entry.Key, entry => entry.Value!.GetValue<string>(), StringComparer.Ordinal);
        var encoded = entries.Select(entry => (Name: Encoding.UTF8.GetBytes(entry.Key), Value: Encoding.UTF8.GetBytes(entry.Value))).ToArray();
        // The number of entries takes 2 bytes, and so does the length of each name and each value.
        var size = 2 + encoded.Sum(entry => 4L + entry.Name.Length + entry.Value.Length);
        if (size > MaxCanonicalLength)
        {
            throw KmsErrors.Invalid($"The encryption context has more than {MaxCanonicalLength} bytes.");
        }

        Array.Sort(encoded, (one, other) => one.Name.AsSpan().SequenceCompareTo(other.Name));
        var canonical = new byte[size];
        BinaryPrimitives.WriteUInt16BigEndian(canonical, (ushort)encoded.Length);
        var rest = canonical.AsSpan(2);
        foreach (var (name, value) in encoded)
        {
            WriteField(ref rest, name);
            WriteField(ref rest, value);
        }

        return new EncryptionContext(entries, canonical);
    }

    private static void WriteField(ref Span<byte> rest, byte[] field)
    {
        BinaryPrimitives.WriteUInt16BigEndian(rest, (ushort)field.Length);
        field.CopyTo(rest[2..]);
        rest = rest[(2 + field.Length)..];
    }
}
