using Strongroom.Audit;
using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions with which admins read the audit log. Reading files takes time, so they run outside the reading loop.</summary>
internal static class AuditReading
{
    public static async ValueTask<Outcome<ListAuditReply>> ListAsync(Exchange exchange, ListAuditRequest request, CancellationToken cancel)
    {
        var listed = await exchange.Module.Audit.ListAsync(exchange.Caller, (uint)Math.Min(request.After, uint.MaxValue), cancel);
        return listed.IsOk
            ? new ListAuditReply(
                listed.Value.Newest.Cluster,
                listed.Value.Newest.Hsm,
                listed.Value.Newest.ToJson(),
                listed.Value.Certificates,
                [.. listed.Value.Segments.Select(Describe)],
                listed.Value.More
            )
            : listed.Cause;
    }

    public static ValueTask<Outcome<ReadAuditReply>> ReadAsync(Exchange exchange, ReadAuditRequest request, CancellationToken cancel)
    {
        var read = request is { Segment: <= uint.MaxValue, Offset: <= long.MaxValue }
            ? exchange.Module.Audit.Read(exchange.Caller, (uint)request.Segment, request.Compressed, (long)request.Offset)
            : Refusals.AuditSegmentGone;
        return ValueTask.FromResult(read.IsOk ? new ReadAuditReply(read.Value.Data, read.Value.IsFinished) : (Outcome<ReadAuditReply>)read.Cause);
    }

    public static ValueTask<Outcome<ListFormerHsmsReply>> ListFormerAsync(Exchange exchange, ListFormerHsmsRequest request, CancellationToken cancel)
    {
        const int PageSize = 256;
        var former = exchange.Module.Audit.ListFormerHsms(exchange.Caller);
        if (!former.IsOk)
        {
            return ValueTask.FromResult<Outcome<ListFormerHsmsReply>>(former.Cause);
        }

        var page = former.Value.Where(one => string.CompareOrdinal(one.Hsm, request.After) > 0).Take(PageSize);
        return ValueTask.FromResult<Outcome<ListFormerHsmsReply>>(
            new ListFormerHsmsReply([.. page.Select(one => new WireFormerHsm(one.Hsm, (ulong)Math.Max(0, AuditTime.ToMicroseconds(one.Left))))])
        );
    }

    private static WireAuditSegment Describe(AuditSegment segment) =>
        new(
            segment.Number,
            (ulong)segment.Bytes,
            segment.IsCompressed,
            segment.IsFinished,
            segment.FirstSequence,
            (ulong)Math.Max(0, AuditTime.ToMicroseconds(segment.Opened))
        );
}
