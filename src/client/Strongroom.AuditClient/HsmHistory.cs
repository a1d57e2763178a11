using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.AuditClient;

/// <summary>The cluster's information about the log of a present or former HSM.</summary>
public sealed record HsmHistory(string Hsm)
{
    /// <summary>The segments that the HSM has listed just now. Empty if it has left, or does not answer.</summary>
    public IReadOnlyList<SegmentCopy> Segments { get; init; } = [];

    /// <summary>Why a present HSM does not answer. Otherwise null.</summary>
    public string? UnreachableReason { get; set; }

    /// <summary>The time by which a former HSM had left. Null for a present HSM, and for one that the cluster has forgotten in a restore.</summary>
    public DateTimeOffset? Left { get; init; }

    /// <summary>Lists a present HSM's segments. If it stops answering, later downloads fail without waiting.</summary>
    public static async Task<HsmHistory> AskAsync(string hsm, AuditSource source, CancellationToken cancel)
    {
        List<SegmentCopy> segments = [];
        var history = new HsmHistory(hsm) { Segments = segments };
        try
        {
            foreach (var listed in (await source.ListAsync(cancel)).Segments)
            {
                // FirstSequence is 0 if the segment is damaged.
                (ulong, DateTimeOffset)? start = listed.FirstSequence == 0 ? null : (listed.FirstSequence, AuditTime.FromMicroseconds((long)listed.Opened));
                Task DownloadAsync(Stream to, long _, CancellationToken stop) => history.CopyAsync(source, listed, to, stop);
                segments.Add(new SegmentCopy(hsm, (uint)listed.Number, DownloadAsync) { Start = start });
            }
        }
        catch (Exception failed) when (failed is HsmUnreachableException or HsmRefusedException or HsmNotTrustedException)
        {
            history.UnreachableReason = failed.Message;
        }

        return history;
    }

    /// <summary>Returns the former HSMs of a cluster.</summary>
    /// <exception cref="HsmRefusedException">The user may not read audit logs. That also applies to their copies.</exception>
    public static async Task<List<HsmHistory>> ListFormerAsync(HsmClient admin, CancellationToken cancel)
    {
        List<HsmHistory> former = [];
        ListFormerHsmsReply page;
        do
        {
            var after = former.LastOrDefault()?.Hsm ?? ""; // Empty for the first page.
            page = await admin.CallAsync<ListFormerHsmsRequest, ListFormerHsmsReply>(new(after), cancel);
            former.AddRange(page.Hsms.Select(listed => new HsmHistory(listed.Hsm) { Left = AuditTime.FromMicroseconds((long)listed.Left) }));
        } while (page.Hsms.Length > 0);

        return former;
    }

    private async Task CopyAsync(AuditSource source, WireAuditSegment segment, Stream to, CancellationToken cancel)
    {
        if (UnreachableReason is not null)
        {
            throw new IOException(UnreachableReason);
        }

        try
        {
            await source.CopyAsync(segment, to, cancel);
        }
        catch (Exception failed) when (failed is HsmUnreachableException or HsmRefusedException)
        {
            // An unreachable HSM is not asked again. A refusal leaves the reason null, so the next download asks again.
            UnreachableReason = (failed as HsmUnreachableException)?.Message;
            throw new IOException(failed.Message, failed);
        }
    }
}
