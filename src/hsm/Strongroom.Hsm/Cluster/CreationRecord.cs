using Strongroom.Store;

namespace Strongroom.Hsm.Cluster;

/// <summary>The properties of a cluster that are fixed when it is created: <c>[1, mode, created (Unix ms)]</c> under <c>cluster</c>.</summary>
internal sealed record CreationRecord(ClusterMode Mode, DateTimeOffset Created)
{
    public const string Path = "cluster";

    private const int Format = 1;

    public byte[] Write() => RecordCbor.Write(length: 3, Format, writer =>
        {
            writer.WriteInt32((int)Mode);
            writer.WriteInt64(Created.ToUnixTimeMilliseconds());
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static CreationRecord Read(ReadOnlyMemory<byte> content) =>
        RecordCbor.Read("The cluster's record", content, length: 3, Format, reader => new CreationRecord(
            (ClusterMode)reader.ReadInt32(),
            DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64())
        ));
}
