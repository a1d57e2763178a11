using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Backups;

/// <summary>
/// The head that a backup contains, signed with the hardware identity of the backup's HSM: <c>[1, cluster, HSM, head]</c>. An HSM whose disk is from
/// before a rotation lacks the key of the <see cref="BackupProof"/>, but can check this signature.
/// </summary>
internal sealed record SignedBackupHead(string Cluster, string Hsm, HeadId Head)
{
    private const string Kind = "backup head";
    private const int Format = 1;
    private const int Fields = 4;

    /// <returns>Null unless one of the members has signed it for this cluster.</returns>
    public static HeadId? Verify(ReadOnlyMemory<byte> bytes, string cluster, IEnumerable<Member> members)
    {
        try
        {
            return SignedStatement.Read(bytes, Kind, Fields, Format, (reader, content, signature) =>
            {
                var isOfCluster = reader.ReadTextString() == cluster;
                var hsm = reader.ReadTextString();
                if (!isOfCluster || members.FirstOrDefault(member => member.Hsm == hsm) is not { } signer)
                {
                    return null;
                }

                SignedStatement.RequireSignature(signer.IdentityKey.Span, Kind, content, signature);
                return HeadId.Parse(reader.ReadTextString());
            });
        }
        catch (IdentityException)
        {
            return null;
        }
    }

    public byte[] Write(HardwareIdentity identity)
    {
        var content = RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(Cluster);
            writer.WriteTextString(Hsm);
            writer.WriteTextString(Head.ToString());
        });
        return SignedStatement.Write(identity, Kind, content);
    }
}
