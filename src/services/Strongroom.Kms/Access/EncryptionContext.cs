using System.Buffers.Binary;
using System.Text;

namespace Strongroom.Kms.Access;

/// <summary>
/// Names and values to which a ciphertext is bound. The canonical form is that of the AWS Encryption SDK. It begins with the number
/// of entries (2 bytes, big-endian). The entries follow, sorted by the UTF-8 bytes of their names. Each entry has the length of the
/// name (2 bytes), the name, the length of the value (2 bytes) and the value. An empty context is the same as none: it has no bytes.
/// </summary>
internal sealed class EncryptionContext
{
    private const int MaxCanonicalLength = 8192;

    private EncryptionContext(Dictionary<string, string> entries, byte[] canonical) => (Entries, Canonical) = (entries, canonical);

    public static EncryptionContext None { get; } = new([], []);

    public Dictionary<string, string> Entries { get; }

    public byte[] Canonical { get; }

    /// <summary>Reads the encryption context from a member of a request.</summary>
    /// <exception cref="AwsException">The context is too long.</exception>
    public static EncryptionContext Read(JsonObject input, string member = "EncryptionContext")
    {
        if (input[member] is not JsonObject { Count: > 0 } given)
        {
            return None;
        }

        var entries = given.ToDictionary(entry => entry.Key, entry => entry.Value!.GetValue<string>(), StringComparer.Ordinal);
        var encoded = entries.Select(entry => (Name: Encoding.UTF8.GetBytes(entry.Key), Value: Encoding.UTF8.GetBytes(entry.Value))).ToArray();
        if (encoded.Sum(entry => 4L + entry.Name.Length + entry.Value.Length) + 2 > MaxCanonicalLength)
        {
            throw KmsErrors.Invalid($"The encryption context has more than {MaxCanonicalLength} bytes.");
        }

        Array.Sort(encoded, (one, other) => one.Name.AsSpan().SequenceCompareTo(other.Name));
        return new EncryptionContext(
            entries,
            [
                .. Length(encoded.Length),
                .. encoded.SelectMany(entry => (byte[])[.. Length(entry.Name.Length), .. entry.Name, .. Length(entry.Value.Length), .. entry.Value]),
            ]
        );
    }

    private static byte[] Length(int length)
    {
        var bytes = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)length);
        return bytes;
    }
}
