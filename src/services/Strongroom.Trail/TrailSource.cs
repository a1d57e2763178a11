using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>One trail as readers see it: its local folder together with its files in the repository. It serves one answer. Not thread-safe.</summary>
public sealed class TrailSource(string folder, ITrailArchive? archive = null)
{
    /// <summary>A call waits up to this long for its signature.</summary>
    public static TimeSpan MaxSigningDelay { get; } = TimeSpan.FromSeconds(15);

    public string Folder => folder;

    /// <summary>Why the repository's files could not all be listed. Null if they were, or if there is no repository.</summary>
    public string? Outage { get; init; }

    /// <summary>The copies that this log had before its disk went back, oldest first. They share its oldest parts.</summary>
    public TrailSource[] EarlierBranches { get; init; } = [];

    /// <summary>The time of the oldest signature that the log still has, or null.</summary>
    public DateTimeOffset? Start => Parts.Select(part => part.First?.Signature?.Head.Time).FirstOrDefault(time => time is not null);

    public SignedMark? Newest => Enumerable.Reverse(Parts).Select(part => part.LastSigned).FirstOrDefault(mark => mark is not null);

    /// <summary>The last signed values of the <see cref="EarlierBranches"/>.</summary>
    public AuditDigest[] EarlierEnds => [.. EarlierBranches.Select(branch => branch.Newest).OfType<SignedMark>().Select(end => end.Signature!.Head.Chain)];

    /// <summary>Oldest first.</summary>
    internal PartCopies[] Parts => field ??= ListParts();

    /// <summary>Returns the gaps that overlap a period. Calls after the log's end do not count as a gap.</summary>
    /// <param name="expiredBefore">The retention of earlier calls has ended.</param>
    /// <remarks>Call this after a search, so that it includes the files that the search could not read.</remarks>
    public IEnumerable<LogGap> FindGaps(DateTimeOffset since, DateTimeOffset until, DateTimeOffset expiredBefore) =>
        new TrailGaps(this, expiredBefore).Find(since).Where(gap => gap.Overlaps(since, until));

    /// <summary>Whether whole parts are missing just before the part at this index of <see cref="Parts"/>.</summary>
    internal bool HasHoleBefore(int index)
    {
        var part = Parts[index];
        if (index == 0)
        {
            return part.First?.Signature?.Head.Sequence > 1;
        }

        var previous = Parts[index - 1];
        var days = part.Local.Day.DayNumber - previous.Local.Day.DayNumber;
        var expectedNumber = days == 0 ? previous.Local.Number + 1 : 1;
        var skipsNumbers = part.Local.Number != expectedNumber;
        var followsDirectly = !skipsNumbers && (days == 0 || (days == 1 && !MayEndEarly(previous)));
        if (followsDirectly)
        {
            return false;
        }

        // The parts' names don't prove a hole, so the signatures' sequence numbers decide.
        if (previous.Last?.Signature is not { } end || part.First?.Signature is not { } start)
        {
            return skipsNumbers;
        }

        return start.Head.Sequence > end.Head.Sequence + 1 && !EarlierEnds.Contains(start.Previous);
    }

    // Whether this part may not be the last of its day. Only its marks can tell, and they can have megabytes.
    // So marks in the repository are worth a download only if a search saw the part's calls end before midnight.
    private bool MayEndEarly(PartCopies part) =>
        archive is null || part.WithMostMarks.Archive is null || part.LastSecond < (part.Local.EndOfDay - MaxSigningDelay).ToUnixTimeSeconds();

    private PartCopies[] ListParts()
    {
        var local = TrailPart.ListIn(folder);
        var stored = archive?.Names.Select(name => TrailPart.Parse(Path.Combine(folder, name))).OfType<TrailPart>() ?? [];
        var earlier = EarlierBranches.SelectMany(branch => branch.Parts).ToLookup(part => part.Local.Name);
        var parts = local
            .Concat(stored)
            .DistinctBy(OrderOf)
            .OrderBy(OrderOf)
            .Select(part => new PartCopies(part, archive) { Earlier = [.. earlier[part.Name]] })
            .ToList();

        // The repository announces a new part before it has any of its lines.
        if (parts is [.., var newest] && IsOnlyAnnounced(newest))
        {
            parts.Remove(newest);
        }

        // This branch of the log begins with the parts that the disk still had. Older ones come from the branch before.
        var ofLastBranch = EarlierBranches.LastOrDefault()?.Parts ?? [];
        var inherited = ofLastBranch.TakeWhile(IsBeforeFirstPart);
        return [.. inherited, .. parts];

        bool IsBeforeFirstPart(PartCopies part) => parts is [var first, ..] && OrderOf(part.Local).CompareTo(OrderOf(first.Local)) < 0;

        bool IsOnlyAnnounced(PartCopies part) =>
            part.Local.Form is PartForm.Plain or PartForm.Gone && !local.Contains(part.Local) && part is { Last: null, Failure: null };

        static (DateOnly, int) OrderOf(TrailPart part) => (part.Day, part.Number);
    }
}
