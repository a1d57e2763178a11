using Strongroom.Audit;
using Strongroom.Hsm.Identifiers;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Control;

/// <summary>Signs and lists the anchors of the trails, and permits their readers. These are not steps of the life cycle, so they don't wait for a backup.</summary>
internal sealed class TrailFunctions(RunningHsm running)
{
    private const int MaxDepartures = 1000;

    // Stores and signs a checkpoint of a trail. A failure is reported in the reply, because each refusal is logged.
    public async Task<AnchorTrailReply> AnchorAsync(AnchorTrailRequest request, CancellationToken cancel)
    {
        if (running is not { State: HsmState.Active, Cluster: { } cluster, Identity: { } identity })
        {
            return new(DescribeState(), default, Head: "");
        }

        var added = await cluster.Module.TrailAnchors.AddAsync(request.Log, request.Machine, request.Mark.ToArray(), cancel);
        if (!added.IsOk)
        {
            return new(added.Cause.Text, default, Head: "");
        }

        var anchor = added.Value;
        var clusterId = cluster.Identity.Cluster.Value;
        var signature = identity.AuditSigner.Sign(AuditHead.SignedBytes(clusterId, anchor.Log, 0, anchor.Sequence, anchor.Chain, anchor.Time));
        return new(
            Cause: "",
            anchor.Previous.ToArray(),
            new AuditHead(clusterId, anchor.Log, 0, anchor.Sequence, anchor.Chain, anchor.Time, signature).ToJson()
        );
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
            module.Membership.Members.Any(member => member.Hsm == anchor.Hsm),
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

        // A cut-off HSM does not know which logins have ended. The first call, which has no answer yet, skips this
        // read of the store, because anybody can make that call.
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
