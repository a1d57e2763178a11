using Strongroom.Hsm.Settings;
using Strongroom.Store;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// The record of the quorum settings: <c>[1, user, quorum, cluster, generated timeout (s), approved timeout (s)]</c> under <c>quorum</c>.
/// It does not exist until somebody changes a setting.
/// </summary>
internal static class QuorumRecord
{
    public const string Path = "quorum";

    private const int Format = 1;
    private const int Fields = 6;

    public static byte[] Write(QuorumSettings settings) => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteInt32(settings.User);
            writer.WriteInt32(settings.Quorum);
            writer.WriteInt32(settings.Cluster);
            writer.WriteInt32((int)settings.GeneratedFor.TotalSeconds);
            writer.WriteInt32((int)settings.ApprovedFor.TotalSeconds);
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static QuorumSettings Read(ReadOnlyMemory<byte> content) => RecordCbor.Read("The quorum settings", content, reader =>
        {
            if (reader.ReadStartArray() != Fields || reader.ReadInt32() != Format)
            {
                throw new FormatException("The quorum settings have a format that this version does not know.");
            }

            return new QuorumSettings(
                reader.ReadInt32(),
                reader.ReadInt32(),
                reader.ReadInt32(),
                TimeSpan.FromSeconds(reader.ReadInt32()),
                TimeSpan.FromSeconds(reader.ReadInt32())
            );
        });
}
