using System.Formats.Cbor;
using Strongroom.Hsm.Membership;
using Strongroom.Store;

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

    public void Save(IReadOnlyCollection<Member> members)
    {
        var arrayLength = 1 + (2 * members.Count); // The format, then an id and a key for each member.
        var encoded = RecordCbor.Write(arrayLength, Format, writer =>
        {
            foreach (var member in members)
            {
                writer.WriteTextString(member.Hsm);
                writer.WriteByteString(member.IdentityKey.Span);
            }
        });
        if (!IsStored(encoded))
        {
            state.WriteSealed(root, Item, encoded);
        }
    }

    /// <summary>Returns the members in the store that this HSM can trust.</summary>
    public IReadOnlyDictionary<string, Member> FindTrusted(string cluster, byte[] ownKey, IReadOnlyCollection<Member> stored) =>
        FindTrustedSigners(cluster, ownKey, stored).Where(signer => stored.Contains(signer.Value)).ToDictionary();

    /// <summary>
    /// Returns the HSMs whose signatures this HSM trusts, by id. These are the trusted members, and the known members that have left since.
    /// For those that have left, only the id and the identity key are known.
    /// </summary>
    public IReadOnlyDictionary<string, Member> FindTrustedSigners(string cluster, byte[] ownKey, IReadOnlyCollection<Member> stored)
    {
        var keyByHsm = Read(Item);
        keyByHsm[state.Hsm.Hsm] = ownKey;
        var trusted = keyByHsm.ToDictionary(entry => entry.Key, entry => StoredOrFormer(entry.Key, entry.Value));

        // A member is trusted if a trusted one has admitted it. Each new one can have admitted others, so search again.
        while (stored.FirstOrDefault(member => !trusted.ContainsKey(member.Hsm) && IsEndorsed(member)) is { } next)
        {
            trusted.Add(next.Hsm, next);
        }

        return trusted;

        Member StoredOrFormer(string hsm, byte[] identityKey) =>
            stored.FirstOrDefault(member => member.Hsm == hsm && member.IdentityKey.Span.SequenceEqual(identityKey))
            ?? new Member(hsm, identityKey, WrappingKey: default, Address: "", Port: 0, Zone: "", Admitted: default);

        bool IsEndorsed(Member member) =>
            trusted.TryGetValue(member.AdmittedBy, out var sponsor)
            && HardwareProof.IsSignedBy(sponsor.IdentityKey.Span, member.Statement(cluster), member.Endorsement.Span);
    }

    /// <summary>Records the known members as lost. One that returns gets this HSM's last commit, and stops.</summary>
    public void SaveAsLost()
    {
        if (state.Has(Item))
        {
            using var encoded = state.ReadSealed(root, Item);
            state.WriteSealed(root, LostItem, encoded.Span);
        }
    }

    /// <summary>Returns the identity keys of the HSMs that the last recovery has given up.</summary>
    public IReadOnlyDictionary<string, byte[]> ReadLost() => Read(LostItem);

    // An unchanged file is not written again, so that an HSM can start on a full disk. A damaged one counts as changed.
    private bool IsStored(ReadOnlySpan<byte> encoded)
    {
        try
        {
            using var stored = state.Has(Item) ? state.ReadSealed(root, Item) : null;
            return stored is not null && stored.Span.SequenceEqual(encoded);
        }
        catch (StateException)
        {
            return false;
        }
    }

    private Dictionary<string, byte[]> Read(string name)
    {
        var keyByHsm = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        if (!state.Has(name))
        {
            return keyByHsm;
        }

        using var item = state.ReadSealed(root, name);
        try
        {
            var reader = new CborReader(item.Span.ToArray(), CborConformanceMode.Canonical);
            var arrayLength = reader.ReadStartArray() ?? 1;
            var count = (arrayLength - 1) / 2; // The format comes first, then an id and a key for each HSM.
            if (reader.ReadInt32() != Format)
            {
                throw new StateException($"{state.File(name)} has the format of another version");
            }

            for (var i = 0; i < count; i++)
            {
                keyByHsm[reader.ReadTextString()] = reader.ReadByteString();
            }

            return keyByHsm;
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException)
        {
            throw new StateException($"{state.File(name)} can't be read: {broken.Message}", broken);
        }
    }
}
