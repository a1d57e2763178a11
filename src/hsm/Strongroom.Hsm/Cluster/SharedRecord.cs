using Strongroom.Store;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// A setting that the cluster's machines share, such as the place of backups: <c>[1, content]</c> under <c>shared/</c> and its name. The HSM reads the
/// content only to decide whether a change needs approvals.
/// </summary>
/// <param name="Content">Empty stands for a deleted record.</param>
public sealed record SharedRecord(string Name, ReadOnlyMemory<byte> Content)
{
    internal const string Prefix = "shared/";

    private const int Format = 1;

    internal byte[] Write() => RecordCbor.Write(2, Format, writer => writer.WriteByteString(Content.Span));

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    internal static SharedRecord Read(string path, ReadOnlyMemory<byte> content) =>
        RecordCbor.Read(path, content, length: 2, Format, reader => new SharedRecord(path[Prefix.Length..], reader.ReadByteString()));
}
