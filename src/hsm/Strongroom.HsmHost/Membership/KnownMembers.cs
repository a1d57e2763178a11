using System.Formats.Cbor;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The cluster's members as this HSM remembers them. If a new epoch began while this HSM was down, it accepts the epoch's key only from an
/// HSM that it knows, or from one that was admitted by an HSM it knows. The store is not sufficient as proof, because an HSM that was
/// removed from the cluster could have written it.
/// Signatures of a known HSM are also accepted after it has left the cluster. Refusing them would not improve security, because that HSM
/// could present a store in which it is still a member.
/// </summary>
internal sealed class KnownMembers(StateDirectory state, RootKey root)
{
    private const string LostItem = "lost-members.sealed";
    private const string Item = "members.sealed";
    private const int Format = 1;

    /// <summary>Stores the ids and identity keys of the members.</summary>
    public void Keep(IReadOnlyCollection<Member> members)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(1 + (2 * members.Count));
        writer.WriteInt32(Format);
        foreach (var member in members)
        {
            writer.WriteTextString(member.Hsm);
            writer.WriteByteString(member.IdentityKey.Span);
        }

        writer.WriteEndArray();
        var encoded = writer.Encode();
        if (!IsKept(encoded))
        {
            state.WriteSealed(root, Item, encoded);
        }
    }

    /// <summary>Returns the members in the store that this HSM can trust.</summary>
    /// <param name="cluster">The cluster's id.</param>
    /// <param name="own">The identity key of this HSM.</param>
    /// <param name="stored">The members that the store contains.</param>
    public IReadOnlyDictionary<string, Member> Trusted(string cluster, byte[] own, IReadOnlyCollection<Member> stored) =>
        Signers(cluster, own, stored).Where(signer => stored.Contains(signer.Value)).ToDictionary();

    /// <summary>
    /// Returns the HSMs whose signatures this HSM trusts, by id. These are the trusted members, and the known members that have left since.
    /// For those that have left, only the id and the identity key are known.
    /// </summary>
    public IReadOnlyDictionary<string, Member> Signers(string cluster, byte[] own, IReadOnlyCollection<Member> stored)
    {
        var known = Read(Item);
        known[state.Hsm.Hsm] = own;
        var trusted = known.ToDictionary(
            one => one.Key,
            one =>
                stored.FirstOrDefault(member => member.Hsm == one.Key && member.IdentityKey.Span.SequenceEqual(one.Value))
                ?? new Member(one.Key, one.Value, default, "", 0, "", default)
        );
        while (stored.FirstOrDefault(member => !trusted.ContainsKey(member.Hsm) && IsEndorsed(member)) is { } next)
        {
            trusted.Add(next.Hsm, next);
        }

        return trusted;

        bool IsEndorsed(Member member) =>
            trusted.TryGetValue(member.AdmittedBy, out var sponsor)
            && HardwareProof.IsSignedBy(sponsor.IdentityKey.Span, member.Statement(cluster), member.Endorsement.Span);
    }

    /// <summary>Remembers the present members as lost. They still get this HSM's newest head, so they stop if they return.</summary>
    public void KeepAsLost()
    {
        if (state.Has(Item))
        {
            using var known = state.ReadSealed(root, Item);
            state.WriteSealed(root, LostItem, known.Span);
        }
    }

    /// <summary>Returns the identity keys of the HSMs that the last recovery has given up.</summary>
    public IReadOnlyDictionary<string, byte[]> ReadLost() => Read(LostItem);

    // The file is written only if it has changed, so that an HSM can start while its disk is full.
    private bool IsKept(ReadOnlySpan<byte> encoded)
    {
        try
        {
            if (!state.Has(Item))
            {
                return false;
            }

            using var kept = state.ReadSealed(root, Item);
            return kept.Span.SequenceEqual(encoded);
        }
        catch (StateException)
        {
            return false;
        }
    }

    private Dictionary<string, byte[]> Read(string name)
    {
        var known = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        if (!state.Has(name))
        {
            return known;
        }

        using var item = state.ReadSealed(root, name);
        try
        {
            var reader = new CborReader(item.Span.ToArray(), CborConformanceMode.Canonical);
            var count = ((reader.ReadStartArray() ?? 1) - 1) / 2;
            if (reader.ReadInt32() != Format)
            {
                throw new StateException($"{state.File(name)} has the format of another version");
            }

            for (var i = 0; i < count; i++)
            {
                known[reader.ReadTextString()] = reader.ReadByteString();
            }

            return known;
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException)
        {
            throw new StateException($"{state.File(name)} can't be read: {broken.Message}", broken);
        }
    }
}
