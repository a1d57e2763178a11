using System.Formats.Cbor;
using System.Security.Cryptography;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The record of an HSM that was removed from the cluster. It prevents the HSM from joining again: <c>[1, HSM, removed (Unix ms), whether it proved that it was
/// erased]</c> under <c>withdrawn/</c> and the SHA-256 of its identity's public key.
/// </summary>
internal sealed record WithdrawnRecord(string Path, string Hsm, DateTimeOffset At, bool IsErased)
{
    public const string Prefix = "withdrawn/";

    private const int Format = 1;
    private const int Fields = 4;

    public static string PathOf(ReadOnlyMemory<byte> identityKey) => Prefix + Convert.ToHexStringLower(SHA256.HashData(identityKey.Span));

    public byte[] Write()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(Fields);
        writer.WriteInt32(Format);
        writer.WriteTextString(Hsm);
        writer.WriteInt64(At.ToUnixTimeMilliseconds());
        writer.WriteBoolean(IsErased);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static WithdrawnRecord Read(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == Fields && reader.ReadInt32() == Format
                ? new WithdrawnRecord(path, reader.ReadTextString(), DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64()), reader.ReadBoolean())
                : throw new FormatException($"{path} has a format that this version does not know.");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"{path} can't be read: {broken.Message}", broken);
        }
    }
}
