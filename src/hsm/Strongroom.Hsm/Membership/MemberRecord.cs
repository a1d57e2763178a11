using Strongroom.Store;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The record of a member: <c>[1, HSM, identity key, wrapping key, address, port, zone, admitted (Unix ms), admitted by, endorsement,
/// record format]</c> under <c>members/</c> and its id. A member that has replaced its wrapping key adds its first one.
/// </summary>
public static class MemberRecord
{
    public const string Prefix = "members/";

    private const int Format = 1;
    private const int Fields = 11;

    public static string PathOf(string hsm) => Prefix + hsm;

    public static byte[] Write(Member member) => RecordCbor.Write(member.FirstWrappingKey.IsEmpty ? Fields : Fields + 1, Format, writer =>
        {
            writer.WriteTextString(member.Hsm);
            writer.WriteByteString(member.IdentityKey.Span);
            writer.WriteByteString(member.WrappingKey.Span);
            writer.WriteTextString(member.Address);
            writer.WriteInt32(member.Port);
            writer.WriteTextString(member.Zone);
            writer.WriteInt64(member.Admitted.ToUnixTimeMilliseconds());
            writer.WriteTextString(member.AdmittedBy);
            writer.WriteByteString(member.Endorsement.Span);
            writer.WriteInt32(member.RecordForm);
            if (!member.FirstWrappingKey.IsEmpty)
            {
                writer.WriteByteString(member.FirstWrappingKey.Span);
            }
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static Member Read(string path, ReadOnlyMemory<byte> content) => RecordCbor.Read(path, content, reader =>
        {
            int? fields = reader.ReadStartArray();
            bool hasFirstWrappingKey = fields == Fields + 1;
            if ((fields != Fields && !hasFirstWrappingKey) || reader.ReadInt32() != Format)
            {
                throw RecordCbor.UnknownFormat(path);
            }

            var member = new Member(
                Hsm: reader.ReadTextString(),
                IdentityKey: reader.ReadByteString(),
                WrappingKey: reader.ReadByteString(),
                Address: reader.ReadTextString(),
                Port: reader.ReadInt32(),
                Zone: reader.ReadTextString(),
                Admitted: DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64())
            )
            {
                AdmittedBy = reader.ReadTextString(),
                Endorsement = reader.ReadByteString(),
                RecordForm = reader.ReadInt32(),
                FirstWrappingKey = hasFirstWrappingKey ? reader.ReadByteString() : default,
            };
            return PathOf(member.Hsm) == path ? member : throw new FormatException($"{path} contains another HSM.");
        });
}
