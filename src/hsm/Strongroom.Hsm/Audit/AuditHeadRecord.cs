using Strongroom.Audit;
using Strongroom.Store;

namespace Strongroom.Hsm.Audit;

/// <summary>
/// The newest head of an HSM's audit log in the cluster's store: <c>[1, cluster, HSM, reboot, sequence, time (µs), chain, signature]</c>
/// under <c>audit/HSM</c>.
/// </summary>
internal static class AuditHeadRecord
{
    public const string Prefix = "audit/";

    private const int Format = 1;
    private const int Fields = 8;

    public static string PathOf(string hsm) => Prefix + hsm;

    public static byte[] Write(AuditHead head) => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(head.Cluster);
            writer.WriteTextString(head.Hsm);
            writer.WriteUInt32(head.Reboot);
            writer.WriteUInt64(head.Sequence);
            writer.WriteInt64(AuditTime.ToMicroseconds(head.Time));
            writer.WriteByteString(head.Chain.ToArray());
            writer.WriteByteString(head.Signature.Span);
        });

    /// <exception cref="FormatException">The record is not an audit head.</exception>
    public static AuditHead Read(string path, ReadOnlyMemory<byte> content) =>
        RecordCbor.Read(path, content, Fields, Format, reader => new AuditHead(
            Cluster: reader.ReadTextString(),
            Hsm: reader.ReadTextString(),
            Reboot: reader.ReadUInt32(),
            Sequence: reader.ReadUInt64(),
            Time: AuditTime.FromMicroseconds(reader.ReadInt64()),
            Chain: AuditDigest.From(reader.ReadByteString()),
            Signature: reader.ReadByteString()
        ));
}
