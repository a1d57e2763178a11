using System.Runtime.InteropServices;

namespace Strongroom.Trail;

/// <summary>Finds events in a log. It reads only the blocks whose index entries can match, and the newest part, which has no index yet.</summary>
/// <param name="matches">Decides about each event that has the terms.</param>
public sealed class TrailSearch(Func<string, bool> matches)
{
    public static TrailSearch All { get; } = new(_ => true);

    /// <summary>An event must have one of the <see cref="TrailTerms"/> of each group.</summary>
    public ulong[][] Terms { get; init; } = [];

    /// <summary>Whether only accepted changes matter. A local part without its uses then answers, and nothing is downloaded for it.</summary>
    public bool NeedsOnlyChanges { get; init; }

    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    public static string? ReadOldest(TrailSource log) => log.Parts.Select(part => part.Read(ReadOldestIn)).FirstOrDefault(line => line is not null);

    /// <summary>Returns a copy of this search that also fills <paramref name="periods"/>.</summary>
    /// <param name="periods">Gets the periods in which matching refusals may have been only counted.</param>
    public TrailSearch WithCountedPeriods(ICollection<(DateTimeOffset Since, DateTimeOffset Until)> periods)
    {
        return new(Matches)
        {
            Terms = [.. Terms.Select(group => group.Append(TrailTerms.Of(CountedRefusals.Mixed)).ToArray())],
            NeedsOnlyChanges = NeedsOnlyChanges,
            Since = Since,
            Until = Until,
        };

        bool Matches(string line)
        {
            var isMatch = matches(line);
            if (CountedRefusals.FindPeriod(line, isMatch) is { } period)
            {
                periods.Add(period);
            }

            return isMatch;
        }
    }

    /// <summary>Returns the newest events that match, oldest first. Afterwards, <see cref="TrailSource.FindGaps"/> says what the answer lacks.</summary>
    public List<string> ReadNewest(TrailSource log, int count, CancellationToken cancel)
    {
        List<string> newest = [];
        foreach (var part in PartsOf(log).Reverse())
        {
            if (newest.Count >= count)
            {
                break;
            }

            newest.AddRange(part.Read(form => FindNewestIn(part, form, count - newest.Count, cancel), NeedsOnlyChanges));
        }

        newest.Reverse();
        return newest;
    }

    /// <summary>Returns all events that match, oldest first. Afterwards, <see cref="TrailSource.FindGaps"/> says what the answer lacks.</summary>
    public IEnumerable<string> Read(TrailSource log)
    {
        return PartsOf(log).SelectMany(part => Enumerable.Reverse(NewestFirst(part)));

        List<string> NewestFirst(PartCopies part) => part.Read(form => FindNewestIn(part, form, int.MaxValue, CancellationToken.None), NeedsOnlyChanges);
    }

    /// <summary>Reads only what a folder has, without a report of gaps.</summary>
    public IEnumerable<string> Read(string folder) => Read(new TrailSource(folder));

    // Whether a part can have calls from `since` onwards. Around midnight, a call can be in the previous day's part.
    // There is no upper bound: if the clock was set back, a part's day can be much later than its calls.
    internal static bool CanHaveCalls(TrailPart part, DateTimeOffset since) => part.Day.DayNumber + 1 >= DateOnly.FromDateTime(since.UtcDateTime).DayNumber;

    private static string? ReadOldestIn(TrailPart part)
    {
        using var content = part.Open();
        return TrailLines.Read(content).Where(line => TrailLines.IsEvent(line.Span)).Select(line => TrailLines.Decode(line.Span)).FirstOrDefault();
    }

    private IEnumerable<PartCopies> PartsOf(TrailSource log) => log.Parts.Where(part => CanHaveCalls(part.Local, Since));

    // Returns a part's matches. The local copy may have lost its events of key uses during an outage of the repository.
    // The repository then still has the beginning of the part, so that is searched too.
    private List<string> FindNewestIn(PartCopies copies, TrailPart part, int count, CancellationToken cancel)
    {
        var localMatches = FindNewestInForm(copies, part, count, cancel);
        var mayBeInPeriod = part.Day.DayNumber - 1 <= DateOnly.FromDateTime(Until.UtcDateTime).DayNumber;
        var needsUses = !NeedsOnlyChanges && mayBeInPeriod;
        if (part.Form != PartForm.Changes || !needsUses || copies.StoredPrefix is not { } prefix)
        {
            return localMatches;
        }

        try
        {
            using var lines = prefix.Open();
            string[] earlier = [.. SelectMatches(TrailLines.ReadFromEnd(lines), cancel)];
            return [.. localMatches.Except(earlier).Concat(earlier).Take(count)];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return localMatches; // The uses of the whole part are already a gap.
        }
    }

    private List<string> FindNewestInForm(PartCopies copies, TrailPart part, int count, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (part.Form == PartForm.Gone)
        {
            return [];
        }

        using var file = part.OpenStored(part.File);
        if (part.Form == PartForm.Plain)
        {
            return [.. SelectMatches(TrailLines.ReadFromEnd(file), cancel).Take(count)];
        }

        if (TrailBlock.ReadIndex(part, file.Length) is not { } blocks)
        {
            // Without an index, only the marks show that the file was cut.
            if (copies.Last is not null && !TrailVerifier.IsWhole(part, copies.WithMostMarks))
            {
                throw new InvalidDataException("It does not have the lines that its marks describe.");
            }

            using var content = part.Open();
            return [.. SelectMatches(TrailLines.Read(content), cancel).TakeLast(count).Reverse()];
        }

        copies.LastSecond = blocks.LastOrDefault()?.Last ?? long.MinValue;
        var since = Since.ToUnixTimeSeconds();
        var until = Until.ToUnixTimeSeconds();
        var candidates = blocks.Where(block => block.Last >= since && block.First <= until && MayHaveTerms(block));
        return [.. candidates.Reverse().SelectMany(MatchesNewestFirst).Take(count)];

        bool MayHaveTerms(TrailBlock block) => Array.TrueForAll(Terms, group => Array.Exists(group, block.MayContain));
        IEnumerable<string> MatchesNewestFirst(TrailBlock block) => SelectMatches(TrailLines.Read(block.Read(file)), cancel).Reverse();
    }

    private IEnumerable<string> SelectMatches(IEnumerable<ReadOnlyMemory<byte>> lines, CancellationToken cancel)
    {
        List<ulong> terms = [];
        foreach (var line in lines)
        {
            cancel.ThrowIfCancellationRequested();
            if (!TrailLines.IsEvent(line.Span) || !HasTerms(line.Span, terms))
            {
                continue;
            }

            var text = TrailLines.Decode(line.Span);
            if (matches(text))
            {
                yield return text;
            }
        }
    }

    private bool HasTerms(ReadOnlySpan<byte> line, List<ulong> termsOfLine)
    {
        if (Terms is [])
        {
            return true;
        }

        termsOfLine.Clear();
        TrailTerms.Collect(line, termsOfLine);
        foreach (var group in Terms)
        {
            if (!CollectionsMarshal.AsSpan(termsOfLine).ContainsAny(group))
            {
                return false;
            }
        }

        return true;
    }
}
