using System.Security.Cryptography;
using Strongroom.Store;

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

    public byte[] Write() => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(Hsm);
            writer.WriteInt64(At.ToUnixTimeMilliseconds());
            writer.WriteBoolean(IsErased);
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static WithdrawnRecord Read(string path, ReadOnlyMemory<byte> content) =>
        RecordCbor.Read(path, content, Fields, Format, reader => new WithdrawnRecord(
            path,
            reader.ReadTextString(),
            DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64()),
            reader.ReadBoolean()
        ));
}
