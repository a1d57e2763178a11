using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Audit.Records;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AuditClient;

/// <summary>
/// Reads the audit log of an HSM. An admin must be logged in. The HSM sends the stored bytes of the log, and this program decodes them.
/// </summary>
public sealed class AuditSource(HsmClient client) : IAuditFeed
{
    private const int MaxAttempts = 5;

    /// <summary>Returns the segments of the log, its newest signed head, and the HSM's certificates.</summary>
    public Task<ListAuditReply> ListAsync(CancellationToken cancel) => client.ListAuditAsync(cancel);

    /// <summary>Downloads the written part of a segment into a temporary file, and rewinds that file.</summary>
    public async Task<FileStream> FetchAsync(WireAuditSegment segment, CancellationToken cancel)
    {
        var file = CreateNamelessFile();
        try
        {
            await CopyAsync(segment, file, cancel);
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Copies a segment. If the HSM compresses the segment in the meantime, copying starts again. If the HSM still writes to the segment,
    /// only the part that existed when the segment was listed is copied. This part ends with a signed head.
    /// </summary>
    /// <param name="segment">The segment as the HSM listed it.</param>
    /// <param name="to">The file to overwrite. Afterwards it is positioned at its start.</param>
    /// <returns>Whether the copy is compressed.</returns>
    public async Task<bool> CopyAsync(WireAuditSegment segment, Stream to, CancellationToken cancel)
    {
        var compressed = segment.Compressed;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await CopyAsync(segment, compressed, to, cancel);
                to.Position = 0;
                return compressed;
            }
            catch (HsmRefusedException e) when (e.Rv == Ckr.ObjectHandleInvalid && attempt < MaxAttempts)
            {
                compressed = !compressed; // The segment does not exist in this form, so try the other one.
            }
        }
    }

    /// <summary>Creates a temporary file for data that may be too large for memory.</summary>
    public static FileStream CreateNamelessFile()
    {
        var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Read | FileShare.Delete,
        };
        var file = PrivateFiles.Open(path, options, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.Delete(path); // The open stream still works, and nothing is left after a crash.
        return file;
    }

    /// <summary>Returns the segments that may contain entries from the given number and time on.</summary>
    public static IEnumerable<WireAuditSegment> SelectSegmentsFrom(WireAuditSegment[] segments, ulong first, DateTimeOffset? since)
    {
        bool EndsTooEarly(int index) => index + 1 < segments.Length && EndsBefore(next: segments[index + 1], first, since);
        return segments.Where((_, index) => !EndsTooEarly(index));
    }

    public async ValueTask<AuditPart?> ReadAsync(uint segment, long offset, CancellationToken cancel)
    {
        try
        {
            var part = await client.ReadAuditAsync(segment, compressed: false, (ulong)offset, cancel);
            return new AuditPart(part.Data, part.Finished);
        }
        catch (HsmRefusedException e) when (e.Rv == Ckr.ObjectHandleInvalid)
        {
            return null;
        }
    }

    public async ValueTask<SegmentReader?> OpenAsync(uint segment, CancellationToken cancel)
    {
        try
        {
            var finished = new WireAuditSegment
            {
                Number = segment,
                Compressed = true,
                Finished = true,
            };
            return SegmentReader.Of(await FetchAsync(finished, cancel));
        }
        catch (HsmRefusedException e) when (e.Rv == Ckr.ObjectHandleInvalid)
        {
            return null;
        }
    }

    public async ValueTask<uint?> NextAsync(uint segment, CancellationToken cancel)
    {
        var next = (await ListAsync(cancel)).Segments.FirstOrDefault(s => s.Number > segment);
        return next.Number == 0 ? null : (uint)next.Number; // Segments are numbered from 1.
    }

    private async Task CopyAsync(WireAuditSegment segment, bool compressed, Stream to, CancellationToken cancel)
    {
        to.SetLength(0);
        ReadAuditReply part;
        do
        {
            part = await client.ReadAuditAsync(segment.Number, compressed, (ulong)to.Length, cancel);
            await to.WriteAsync(part.Data, cancel);
            var isStillOpen = !segment.Finished && !part.Finished;
            if (isStillOpen && (ulong)to.Length >= segment.Bytes)
            {
                to.SetLength((long)segment.Bytes); // Drops what the HSM has appended since the listing.
                return;
            }
        } while (part.Data.Length > 0);
    }

    // Whether a segment ends before the wanted entries. Only the start of the next segment shows this.
    private static bool EndsBefore(WireAuditSegment next, ulong first, DateTimeOffset? since) =>
        next.FirstSequence <= first || (since is { } time && AuditTime.FromMicroseconds((long)next.Opened) <= time);
}
