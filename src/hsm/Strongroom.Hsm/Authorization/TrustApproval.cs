using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authorization;

/// <summary>Gets the admins' approvals for a key's mark as trusted. They approve one key in one state, because its owner can change or replace it while they sign.</summary>
internal sealed class TrustApproval(QuorumGate gate, KeyRing ring, ClusterView state, RecordNames names)
{
    /// <summary>Gets approvals to change CKA_TRUSTED. They become invalid if the object changes meanwhile.</summary>
    public async ValueTask<Outcome<Mandate>> AdmitAsync(CallingInstance caller, HsmObject marked)
    {
        if (!state.Objects.TryGet(marked.Handle, out HsmObject? shown))
        {
            return Refusals.ObjectUnknown;
        }

        string verb = marked.Has(ObjectFlags.Trusted) ? "trust" : "stop trusting";
        string operationText = $"{verb} {names.Describe(shown, [])}{Describe(caller, shown)}";
        Outcome<Mandate> admitted = await gate.AdmitAsync(caller, Permission.SetTrusted, operation: null, operationText);
        if (!admitted.IsOk || gate.GetRequiredApprovals(QuorumService.Cluster, key: null) < 2)
        {
            return admitted;
        }

        Mandate approved = admitted.Value;
        return new Mandate(view => HasChanged(shown) ? Refusals.KeyChangedMeanwhile : approved.FindRefusal(view), approved.End, approved.UseUp);
    }

    private bool HasChanged(HsmObject shown) =>
        state.Objects.TryGet(shown.Handle, out HsmObject? current) && names.Describe(current, []) != names.Describe(shown, []);

    private string Describe(CallingInstance caller, HsmObject item)
    {
        if (!item.IsKey)
        {
            return ", which is not a key";
        }

        string origin = item.Has(ObjectFlags.Local) ? "generated in the cluster" : "NOT generated in the cluster";
        if (item.Class == ObjectClass.PublicKey && ring.ReadPublicAttribute(item, caller, AttributeType.PublicKeyInfo) is { IsOk: true } info)
        {
            return $", a public {item.KeyType} key with the SHA-256 {SignerKey.Fingerprint(info.Value.Span)}, {origin}";
        }

        string[] users = [.. item.SharedWith.Select(state.Users.Find).OfType<UserRecord>().Select(user => user.Name).Order(StringComparer.Ordinal)];
        return $", a secret {item.KeyType} key, {origin}, shared with {(users is [] ? "no other user" : string.Join(", ", users))}";
    }
}
