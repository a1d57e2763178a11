namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Returns all segments of the HSM's audit log. For admins. The signed head covers every event up to now.</summary>
    public async Task<ListAuditReply> ListAuditAsync(CancellationToken cancel = default)
    {
        var segments = new List<WireAuditSegment>();
        while (true)
        {
            var after = segments.Count == 0 ? 0 : segments[^1].Number;
            var page = await CallAsync<ListAuditRequest, ListAuditReply>(new(after), cancel).InContext();
            segments.AddRange(page.Segments);
            if (!page.More || page.Segments.Length == 0)
            {
                return page with { Segments = [.. segments], More = false };
            }
        }
    }

    /// <summary>Returns bytes of a segment of the audit log, at most 256 KiB. For admins.</summary>
    /// <param name="segment">The segment's number.</param>
    /// <param name="compressed">Whether to read the compressed form.</param>
    /// <param name="offset">Position in the segment, in bytes.</param>
    public Task<ReadAuditReply> ReadAuditAsync(ulong segment, bool compressed, ulong offset, CancellationToken cancel = default) =>
        CallAsync<ReadAuditRequest, ReadAuditReply>(new(segment, compressed, offset), cancel);
}
