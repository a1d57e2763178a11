using Strongroom.Store;

namespace Strongroom.Hsm.Membership;

/// <summary>The next TLS key, until it has its certificate: <c>[1, encrypted private key]</c> under <c>next-tls-key</c>.</summary>
internal sealed record NextKeyRecord(ReadOnlyMemory<byte> SealedKey)
{
    public const string Path = "next-tls-key";

    private const int Format = 1;

    public byte[] Write() => RecordCbor.Write(2, Format, writer => writer.WriteByteString(SealedKey.Span));

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static NextKeyRecord Read(ReadOnlyMemory<byte> content) =>
        RecordCbor.Read(Path, content, length: 2, Format, reader => new NextKeyRecord(reader.ReadByteString()));
}
