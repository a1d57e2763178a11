using Strongroom.Audit;
using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions with which admins read the audit log. Reading files takes time, so they run outside the reading loop.</summary>
internal static class AuditReading
{
    public static async ValueTask<Outcome<ListAuditReply>> ListAsync(Exchange exchange, ListAuditRequest request, CancellationToken cancel)
    {
        var listed = await exchange.Module.Audit.ListAsync(exchange.Caller, (uint)Math.Min(request.After, uint.MaxValue), cancel);
        return listed.Map(log => new ListAuditReply(
            log.Newest.Cluster,
            log.Newest.Hsm,
            log.Newest.ToJson(),
            log.Certificates,
            [.. log.Segments.Select(Describe)],
            log.More
        ));
    }

    public static Outcome<ReadAuditReply> Read(Exchange exchange, ReadAuditRequest request)
    {
        var segmentPart = request is { Segment: <= uint.MaxValue, Offset: <= long.MaxValue }
            ? exchange.Module.Audit.Read(exchange.Caller, (uint)request.Segment, request.Compressed, (long)request.Offset)
            : Refusals.AuditSegmentGone;
        return segmentPart.Map(part => new ReadAuditReply(part.Data, part.IsFinished));
    }

    public static Outcome<ListFormerHsmsReply> ListFormer(Exchange exchange, ListFormerHsmsRequest request)
    {
        const int PageSize = 256;
        var former = exchange.Module.Audit.ListFormerHsms(exchange.Caller);
        if (!former.IsOk)
        {
            return former.Cause;
        }

        var page = former.Value.Where(hsm => string.CompareOrdinal(hsm.Hsm, request.After) > 0).Take(PageSize);
        return new ListFormerHsmsReply([.. page.Select(hsm => new WireFormerHsm(hsm.Hsm, (ulong)Math.Max(0, AuditTime.ToMicroseconds(hsm.Left))))]);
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
