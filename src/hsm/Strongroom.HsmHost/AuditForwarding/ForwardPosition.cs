using System.Text.Json;
using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Audit.Records;
using Strongroom.AuditReceivers;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>
/// The position in the log up to which a receiver has all events. It is stored in the state directory, so that forwarding continues from
/// there after a restart. Without this file, all events are sent again.
/// </summary>
/// <param name="Opened">When the segment was begun. It distinguishes two segments with the same number. Null in the files of 0.9.0.</param>
/// <param name="To">The receiver's address. Null in the files of 0.10.0.</param>
internal sealed record ForwardPosition(uint Segment, ulong Sequence, DateTimeOffset? Opened = null, string? To = null)
{
    public static readonly ForwardPosition Start = new(0, 0);

    public static string FileOf(StateDirectory state, ForwardSettings receiver) => state.File($"audit-forward-{receiver.Name}.json");

    /// <summary>
    /// Reads the saved position. Returns <see cref="Start"/> if the file is unreadable or names another address.
    /// The address differs if a new receiver has reused the name of an old one.
    /// </summary>
    public static ForwardPosition Read(string path, string to)
    {
        try
        {
            var saved = JsonSerializer.Deserialize(File.ReadAllBytes(path), HsmJson.Default.ForwardPosition);
            return saved is not null && (saved.To is null || saved.To == to) ? saved : Start;
        }
        catch (Exception e) when (e is IOException or JsonException or UnauthorizedAccessException)
        {
            return Start;
        }
    }

    /// <exception cref="StateException">The file can't be written.</exception>
    public void Write(string path) => StateFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(this, HsmJson.Default.ForwardPosition));

    /// <summary>Whether forwarding can resume here. False if the log was rolled back to before this segment.</summary>
    public async ValueTask<bool> IsValidInAsync(IAuditFeed feed, CancellationToken cancel)
    {
        try
        {
            using var reader = await feed.OpenAsync(Segment, cancel);
            if (reader is null)
            {
                var oldestSegment = await feed.NextAsync(0, cancel);
                return oldestSegment > Segment; // Then the segment is missing due to its age, not due to a rollback.
            }

            return reader.Next() == SegmentStep.Record
                && RecordReader.Read(reader.Record) is OpeningRecord opening
                && (Opened is null || Opened == opening.Time);
        }
        catch (AuditFormatException)
        {
            return true; // The follower reports the damage.
        }
    }
}
