using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Mtls;

/// <summary>
/// Changes the trust anchors for client certificates, and whether certificates are required. If they are required, there must be at least
/// one anchor. Otherwise nobody could connect to correct it.
/// </summary>
internal sealed class MtlsKeeper(ClusterView state, Committer committer)
{
    /// <summary>Maximum number of trust anchors of a cluster. This is CloudHSM's limit.</summary>
    public const int MaxAnchors = 2;

    /// <summary>Registers a trust anchor, whose certificates must be checked already.</summary>
    public ValueTask<Outcome<ClientTrustAnchor>> RegisterAsync(Mandate mandate, string certificates, CancellationToken cancel) =>
        committer.TryAsync(
            mandate,
            view =>
            {
                DependOnAnchors(view);
                if (state.Anchors.Values.Any(anchor => anchor.Certificates == certificates))
                {
                    return Proposal.Refuse<Outcome<ClientTrustAnchor>>(Refusals.AnchorThere);
                }

                // References begin at 1, so 0 means that none is free.
                int free = Enumerable.Range(1, MaxAnchors).FirstOrDefault(reference => !state.Anchors.ContainsKey(reference));
                return free > 0
                    ? ProposeAnchor(new ClientTrustAnchor(free, certificates))
                    : Proposal.Refuse<Outcome<ClientTrustAnchor>>(Refusals.TooManyAnchors);
            },
            cancel
        );

    /// <summary>Replaces the certificates of a trust anchor. They must be checked already.</summary>
    public ValueTask<Outcome<ClientTrustAnchor>> ReplaceAsync(Mandate mandate, ClientTrustAnchor anchor, CancellationToken cancel) =>
        committer.TryAsync(
            mandate,
            view =>
                state.Anchors.ContainsKey(anchor.Reference) && view.Version(TrustAnchorRecord.PathOf(anchor.Reference)) is not null
                    ? ProposeAnchor(anchor)
                    : Proposal.Refuse<Outcome<ClientTrustAnchor>>(Refusals.AnchorUnknown),
            cancel
        );

    /// <summary>Removes a trust anchor. The last one can't be removed while clients need a certificate.</summary>
    public ValueTask<Outcome> DeregisterAsync(Mandate mandate, int reference, CancellationToken cancel) =>
        committer.TryAsync(
            mandate,
            view =>
            {
                view.Version(EnforcementRecord.Path); // makes the commit depend on this record
                DependOnAnchors(view);
                if (!state.Anchors.ContainsKey(reference))
                {
                    return Proposal.Refuse<Outcome>(Refusals.AnchorUnknown);
                }

                if (state.IsMtlsEnforced && state.Anchors.Count == 1)
                {
                    return Proposal.Refuse<Outcome>(Refusals.LastAnchor);
                }

                return Proposal.Write(Outcome.Ok, Change.Delete(TrustAnchorRecord.PathOf(reference)));
            },
            cancel
        );

    /// <summary>Sets whether clients need a certificate.</summary>
    /// <param name="callerAnchor">The trust anchor of the caller's own certificate. It must still be registered.</param>
    public ValueTask<Outcome> EnforceAsync(Mandate mandate, bool isEnforced, ClientTrustAnchor callerAnchor, CancellationToken cancel) =>
        committer.TryAsync(
            mandate,
            view =>
            {
                bool isStored = view.Version(TrustAnchorRecord.PathOf(callerAnchor.Reference)) is not null;
                return isStored && state.Anchors.Values.Contains(callerAnchor)
                    ? Proposal.Write(Outcome.Ok, Change.Put(EnforcementRecord.Path, new EnforcementRecord(isEnforced).Write()))
                    : Proposal.Refuse<Outcome>(Refusals.MtlsOverMtlsOnly);
            },
            cancel
        );

    private static Proposal<Outcome<ClientTrustAnchor>> ProposeAnchor(ClientTrustAnchor anchor) =>
        Proposal.Write<Outcome<ClientTrustAnchor>>(anchor, Change.Put(TrustAnchorRecord.PathOf(anchor.Reference), TrustAnchorRecord.Write(anchor)));

    // Makes the change depend on the record of every anchor, by reading its version.
    private static void DependOnAnchors(ISealedView view)
    {
        for (int reference = 1; reference <= MaxAnchors; reference++)
        {
            view.Version(TrustAnchorRecord.PathOf(reference));
        }
    }
}
