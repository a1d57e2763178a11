using System.Collections.Concurrent;
using Strongroom.Audit.Reading;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Gives the console and auditors the copies of audit logs through the control plane, because they must not have the region key.</summary>
public static class AuditArchiveRelay
{
    // A segment of the default size needs one request.
    private const int MaxLength = 40 << 20;

    // A segment is read into memory, so only one is read at a time.
    private static readonly SemaphoreSlim RelayLock = new(1);

    /// <summary>Lists the copies. If that fails, it sets <see cref="AuditArchive.Unreachable"/>.</summary>
    public static async Task<AuditArchive> AskAsync(IControlPlane control, string cluster, CancellationToken cancel)
    {
        AuditCopies listed;
        try
        {
            listed = await control.AskAsync(ControlRequests.ListAuditCopies, cluster, cancel);
        }
        catch (Exception failed) when (failed is RefusalException or IOException)
        {
            listed = new([], failed.Message, ExpiredBefore: null);
        }

        var archive = new AuditArchive
        {
            Unreachable = listed.Failure,
            HasFailed = listed.Failure is not null,
            ExpiredBefore = listed.ExpiredBefore,
        };
        foreach (var copy in listed.Copies)
        {
            Task DownloadAsync(Stream to, long bytes, CancellationToken stop) => CopyAsync(control, cluster, copy, to, bytes, stop);
            archive.Segments.Add(new SegmentCopy(copy.Hsm, copy.Number, DownloadAsync));
        }

        return archive;
    }

    /// <param name="listArchive">Gets the id of a cluster, which may not exist.</param>
    internal static void AddTo(ControlAnswers answers, Func<string, CancellationToken, Task<AuditArchive>> listArchive)
    {
        var listings = new ConcurrentDictionary<string, Dictionary<AuditCopy, SegmentCopy>>();
        answers.Add(ControlRequests.ListAuditCopies, ListAsync);
        answers.Add(ControlRequests.ReadAuditCopy, async (range, cancel) =>
        {
            // A load balancer may have sent the request for the list to another machine.
            if (Find(range) is null)
            {
                await ListAsync(range.Cluster, cancel);
            }

            return await ReadAsync(Find(range), range, cancel);
        });

        SegmentCopy? Find(AuditCopyRange range) => listings.GetValueOrDefault(range.Cluster)?.GetValueOrDefault(range.Copy);

        async Task<AuditCopies> ListAsync(string cluster, CancellationToken cancel)
        {
            var archive = await listArchive(cluster, cancel);

            // A segment can have several copies, so number the copies of each segment.
            var bySegment = archive.Segments.GroupBy(copy => (copy.Hsm, copy.Number));
            var copies = bySegment
                .SelectMany(copiesOfSegment => copiesOfSegment.Index())
                .ToDictionary(row => new AuditCopy(row.Item.Hsm, row.Item.Number, row.Index), row => row.Item);
            if (copies.Count > 0)
            {
                listings[cluster] = copies;
            }

            return new([.. copies.Keys.OrderBy(copy => copy.Index)], archive.Unreachable, archive.ExpiredBefore);
        }
    }

    private static async Task<byte[]> ReadAsync(SegmentCopy? copy, AuditCopyRange range, CancellationToken cancel)
    {
        if (copy is null || range is not { Offset: >= 0, Length: > 0 and <= MaxLength })
        {
            throw new IOException("The control plane has not listed this part of an audit log. Try again.");
        }

        await RelayLock.WaitAsync(cancel);
        using var entered = new EnteredSemaphore(RelayLock);
        using var content = new MemoryStream();
        await copy.CopyAsync(content, (long)range.Offset + range.Length, cancel);
        var start = (int)Math.Min(range.Offset, content.Length);
        return content.GetBuffer().AsSpan(start, (int)Math.Min(range.Length, content.Length - start)).ToArray();
    }

    private static async Task CopyAsync(IControlPlane control, string cluster, AuditCopy copy, Stream to, long neededBytes, CancellationToken cancel)
    {
        try
        {
            byte[] part;
            do
            {
                var range = new AuditCopyRange(cluster, copy, (int)to.Position, (int)Math.Min(MaxLength, neededBytes - to.Position));
                part = await control.AskAsync(ControlRequests.ReadAuditCopy, range, cancel);
                await to.WriteAsync(part, cancel);
            } while (part.Length == MaxLength && to.Position < neededBytes);
        }
        catch (RefusalException failed)
        {
            throw new IOException(failed.Message, failed);
        }
    }
}
