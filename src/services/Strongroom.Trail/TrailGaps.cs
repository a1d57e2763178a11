using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>Finds the periods in which a trail lacks events. Neighbouring parts with the same cause form one gap.</summary>
internal sealed class TrailGaps(TrailSource log, DateTimeOffset expiredBefore)
{
    private readonly PartCopies[] _parts = log.Parts;

    public List<LogGap> Find(DateTimeOffset since)
    {
        var start = _parts.TakeWhile(part => !TrailSearch.CanHaveCalls(part.Local, since)).Count();
        List<LogGap> gaps = [.. Enumerable.Range(start, _parts.Length - start).Select(FindHoleBefore).OfType<LogGap>()];
        for (var first = start; first < _parts.Length; first++)
        {
            if (CauseOfGap(_parts[first]) is not { } cause)
            {
                continue;
            }

            // Consecutive parts with the same cause form one gap.
            var last = first + _parts.Skip(first + 1).TakeWhile(part => CauseOfGap(part) == cause).Count();

            // If a log's oldest parts are gone, its start time is unknown.
            DateTimeOffset? from = first == 0 && cause == GapCause.Deleted ? null : StartOf(_parts[first]);
            gaps.Add(CreateGap(cause, from, EndOf(_parts[last]), _parts[first].Failure));
            first = last;
        }

        return gaps;
    }

    private static GapCause? CauseOfGap(PartCopies part) =>
        part.Failure switch
        {
            null => part.ListForms().First().Lack,
            InvalidDataException => GapCause.Damaged,
            _ => GapCause.Unreachable,
        };

    // Estimates when a part began: at the start of its day or at its first signature, whichever is earlier.
    // The signature is late if the HSMs were sealed. The day is late if the clock was set back.
    private static DateTimeOffset StartOf(PartCopies part)
    {
        var midnight = new DateTimeOffset(part.Local.Day, TimeOnly.MinValue, TimeSpan.Zero);
        var signed = part.First?.Signature?.Head.Time - TrailSource.MaxSigningDelay;
        return signed < midnight ? signed.Value : midnight;
    }

    // Returns the time of the last signature. The newest part can still grow, so it ends no earlier than its day.
    private DateTimeOffset EndOf(PartCopies part)
    {
        var signed = part.Last?.Signature?.Head.Time ?? part.Local.EndOfDay;
        var mayGrow = part == _parts[^1] && signed >= expiredBefore;
        return mayGrow && signed < part.Local.EndOfDay ? part.Local.EndOfDay : signed;
    }

    // Returns a gap if whole parts are missing just before the part at `index`. Otherwise returns null.
    private LogGap? FindHoleBefore(int index)
    {
        var part = _parts[index];
        if (index == 0 && CauseOfGap(part) == GapCause.Deleted)
        {
            return null; // This part's own gap already covers all earlier times.
        }

        if (log.HasHoleBefore(index))
        {
            // The first signature is not verified, so its time is ignored if it would make the gap look expired.
            var firstSigned = part.First?.Signature?.Head.Time;
            DateTimeOffset? since = index == 0 ? null : StartOf(_parts[index - 1]);
            var until = firstSigned >= expiredBefore ? firstSigned.Value : EndOf(part);
            return CreateGap(GapCause.Deleted, since, until);
        }

        var startAfterLoss = index == 0 ? part.Read(FindStartAfterLostParts) : null;
        return startAfterLoss is { } start ? CreateGap(GapCause.Deleted, since: null, start) : null;
    }

    // A log's first line has a hash of zeros. Any other hash means that earlier parts are lost.
    // In that case this returns the time of the part's first event. Otherwise it returns null.
    private static DateTimeOffset? FindStartAfterLostParts(TrailPart part)
    {
        if (part.Archive is not null || part.Form > PartForm.Compressed)
        {
            return null;
        }

        using var content = part.Open();
        var lines = TrailLines.Read(content).Take(2).Select(line => line.ToArray()).ToArray();
        if (lines is [] || !TrailLines.ChainValueOf(lines[0]).ContainsAnyExcept((byte)'0'))
        {
            return null;
        }

        var eventTime = TrailLines.Decode(TrailTerms.Collect(lines[^1], terms: []));
        return DateTimeOffset.TryParse(eventTime, CultureInfo.InvariantCulture, out var time) ? time : part.EndOfDay;
    }

    private LogGap CreateGap(GapCause observed, DateTimeOffset? since, DateTimeOffset until, Exception? failure = null)
    {
        var (cause, reason) = observed switch
        {
            GapCause.Damaged => (observed, $"{failure!.Message}. Run `strongroom trail verify`"),
            GapCause.Unreachable => (observed, failure!.Message),
            GapCause.Deleted when until < expiredBefore => (GapCause.Expired, "they were deleted when their retention had ended"),
            _ when log.Outage is { } outage => (GapCause.Unreachable, $"they are not on this machine, and the backup repository can't be read: {outage}"),
            GapCause.UsesDeleted => (observed, "they were deleted to make room, and no backup repository has their whole file"),
            _ => (observed, "they were deleted before their retention had ended. Run `strongroom trail verify`"),
        };
        var mark = log.Newest?.Mark;
        var events = observed == GapCause.UsesDeleted ? "Uses of keys and refused calls" : "Calls";
        var place = mark is null ? $"in {log.Folder}" : $"on the machine {mark.Machine}";
        return LogGap.Of(mark?.Log ?? "", cause, $"{events} {place}", since, until, reason);
    }
}
