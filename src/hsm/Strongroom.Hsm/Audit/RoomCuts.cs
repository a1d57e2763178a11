using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

/// <summary>Chooses the segments that are deleted to make space. Only the log's capacity is a reason for that, never a full disk.</summary>
internal sealed class RoomCuts(AuditOptions options, SegmentDirectory directory, LogWriter writer)
{
    // Lower than the threshold of the first alarm in RoomAlarms and in the rules of monitoring/.
    private const double MaxUsedFraction = 0.75;

    /// <summary>Chooses the next segments to delete. Null if nothing must or may be deleted now.</summary>
    public CutRecord? FindNext()
    {
        long used = writer.ReadUsage().Used;
        long excess = used - (long)(options.Capacity * MaxUsedFraction);
        bool isAtLimit = writer.IsAtLimit || used > options.Capacity;
        if (excess <= 0 && !isAtLimit)
        {
            return null;
        }

        // Prefer segments that were already forwarded to the log receivers and copied to the backup repository.
        uint? lastInRepository = StoredReceipt.Read(options.Directory);
        CutRecord? preferredCut = FindOldest(excess, options.Forwarded(), lastInRepository, mayLose: lastInRepository is null);

        // If no further segment fits, delete the oldest one even if it was not forwarded.
        bool mustFree = preferredCut is null && isAtLimit;
        return mustFree ? FindOldest(bytes: 1, lastEvent: ulong.MaxValue, lastInRepository, mayLose: true) : preferredCut;
    }

    // Plans to delete the oldest segments. Prefers those with a copy in the backup repository.
    // Segments without a copy are deleted only if mayLose is true, and one at a time, because their changes are logged again first.
    private CutRecord? FindOldest(long bytes, ulong lastEvent, uint? lastInRepository, bool mayLose)
    {
        DateTimeOffset now = options.Clock.GetUtcNow();
        if (options.MayDeleteArchived && directory.PlanCutOfOldest(bytes, lastEvent, lastInRepository ?? 0, now) is { } archived)
        {
            return archived with { Reason = StoredReceipt.CutReason };
        }

        const uint AnySegment = uint.MaxValue;
        bool mayDelete = mayLose && options.RemovesOldest && bytes > 0 && directory.HasUsesToDelete();
        return mayDelete ? directory.PlanCutOfOldest(bytesToFree: 1, lastEvent, AnySegment, now) : null;
    }
}
