using System.Formats.Cbor;
using Strongroom.Hsm.Membership;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// The member records that this HSM has seen last. When admins accept an older store, these records replace the ones in that store.
/// CBOR: [1, epoch, sequence, then path and content of each record]. Epoch and sequence are the store's position when the members last changed.
/// </summary>
internal sealed class LastMembers(StateDirectory state, RootKey root)
{
    private const string Item = "last-members.sealed";
    private const int Format = 1;
    private const int FieldsBeforeRecords = 3;

    /// <summary>Stores the members if they have changed. If the disk is full, the HSM continues, and the next start tries again.</summary>
    public void Save(IReadOnlyList<Member> members, HeadPosition position)
    {
        // Encode both lists with the same position, so that only the members are compared.
        if (Read() is ({ } stored, { } storedAt) && Encode(stored, storedAt).AsSpan().SequenceEqual(Encode(members, storedAt)))
        {
            return;
        }

        try
        {
            state.WriteSealed(root, Item, Encode(members, position));
        }
        catch (StateException failed) when (failed.IsFullDisk) { }
    }

    /// <summary>Returns the members if they have changed after a position of the store; otherwise null.</summary>
    public IReadOnlyList<Member>? ReadIfNewer(HeadPosition position) => Read() is ({ } members, { } at) && at > position ? members : null;

    private static byte[] Encode(IReadOnlyList<Member> members, HeadPosition position) =>
        RecordCbor.Write(FieldsBeforeRecords + (2 * members.Count), Format, writer =>
        {
            writer.WriteUInt64(position.Epoch);
            writer.WriteUInt64(position.Sequence);
            foreach (var member in members)
            {
                writer.WriteTextString(MemberRecord.PathOf(member.Hsm));
                writer.WriteByteString(MemberRecord.Write(member));
            }
        });

    // Returns null if the item is missing, damaged or of another format. Then the store's members apply.
    private (IReadOnlyList<Member> Members, HeadPosition At)? Read()
    {
        if (!state.Has(Item))
        {
            return null;
        }

        try
        {
            using var item = state.ReadSealed(root, Item);
            var reader = new CborReader(item.Span.ToArray(), CborConformanceMode.Canonical);
            reader.ReadStartArray();
            if (reader.ReadInt32() != Format)
            {
                return null;
            }

            var at = new HeadPosition(reader.ReadUInt64(), reader.ReadUInt64());
            var members = new List<Member>();
            while (reader.PeekState() != CborReaderState.EndArray)
            {
                members.Add(MemberRecord.Read(reader.ReadTextString(), reader.ReadByteString()));
            }

            return (members, at);
        }
        catch (Exception broken) when (broken is StateException or FormatException or CborContentException or InvalidOperationException)
        {
            return null;
        }
    }
}
