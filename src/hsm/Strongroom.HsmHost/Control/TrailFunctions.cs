using Strongroom.Audit;
using Strongroom.Hsm.Identifiers;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Control;

/// <summary>Signs and lists the anchors of the trails, and permits their readers. These are not steps of the life cycle, so they don't wait for a backup.</summary>
internal sealed class TrailFunctions(RunningHsm running)
{
    private const int MaxDepartures = 1000;

    // Stores and signs a checkpoint of a trail. Failures go into the reply, because refusals would fill the HSM's log.
    public async Task<AnchorTrailReply> AnchorAsync(AnchorTrailRequest request, CancellationToken cancel)
    {
        if (running is not { State: HsmState.Active, Cluster: { } cluster, Identity: { } identity })
        {
            return new(Cause: DescribeState(), Previous: default, Head: "");
        }

        var added = await cluster.Module.TrailAnchors.AddAsync(request.Log, request.Machine, request.Mark.ToArray(), cancel);
        if (!added.IsOk)
        {
            return new(added.Cause.Text, Previous: default, Head: "");
        }

        var anchor = added.Value;
        var clusterId = cluster.Identity.Cluster.Value;
        var statement = AuditHead.SignedBytes(clusterId, anchor.Log, reboot: 0, anchor.Sequence, anchor.Chain, anchor.Time);
        var signature = identity.AuditSigner.Sign(statement);
        var head = new AuditHead(clusterId, anchor.Log, Reboot: 0, anchor.Sequence, anchor.Chain, anchor.Time, signature);
        return new(Cause: "", anchor.Previous.ToArray(), head.ToJson());
    }

    public async Task<ListTrailsReply> ListAsync(CancellationToken cancel)
    {
        if (running is not { State: HsmState.Active, Cluster.Module: var module })
        {
            return new(DescribeState(), []);
        }

        if (await module.FindStoreTroubleAsync(cancel) is not null)
        {
            return new("the HSM can't read the cluster's store", []);
        }

        var anchors = module.TrailAnchors.All.Select(anchor => new WireTrailAnchor(
            anchor.Log,
            anchor.Machine,
            anchor.Hsm,
            IsMember: module.Membership.Members.Any(member => member.Hsm == anchor.Hsm),
            anchor.Sequence,
            (ulong)anchor.Time.ToUnixTimeSeconds(),
            anchor.Chain.ToArray()
        ));
        return new(Cause: "", [.. anchors]);
    }

    public async Task<ListDeparturesReply> ListDeparturesAsync(CancellationToken cancel)
    {
        if (running is not { State: HsmState.Active, Cluster.Module: var module } || await module.FindStoreTroubleAsync(cancel) is not null)
        {
            return new([]);
        }

        var newest = module.Audit.ListDepartures().OrderBy(departure => departure.Left).TakeLast(MaxDepartures);
        return new([.. newest.Select(departure => new WireFormerHsm(departure.Hsm, (ulong)Math.Max(0, AuditTime.ToMicroseconds(departure.Left))))]);
    }

    public async Task<PermitReadingReply> PermitReadingAsync(PermitReadingRequest request, CancellationToken cancel)
    {
        if (running is not { State: HsmState.Active, Cluster.Module: var module })
        {
            return new(DescribeState());
        }

        // Read the store, to learn which logins have ended. Skip that for the first call of the exchange (no Answer
        // yet), because anybody can make that call.
        if (!request.Answer.IsEmpty && await module.FindStoreTroubleAsync(cancel) is not null)
        {
            return new("the HSM can't read the cluster's store");
        }

        if (request.Instance.Length != InstanceKey.Size)
        {
            return new($"an instance key has {InstanceKey.Size} bytes");
        }

        var ticket = RecoveryNotice.SealedPartOf(request.Ticket);
        var permitted = await module.Audit.PermitReadingAsync(new(request.Instance.Span), ticket, request.Question, request.Signature, request.Answer);
        return new(permitted.IsOk ? "" : permitted.Cause.Text);
    }

    private string DescribeState() => $"the HSM is {running.State.ToString().ToLowerInvariant()}";
}
