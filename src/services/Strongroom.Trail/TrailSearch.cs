using System.Runtime.InteropServices;

namespace Strongroom.Trail;

/// <summary>Finds events in a log. It reads only the blocks whose index entries can match, and the newest part, which has no index yet.</summary>
/// <param name="matches">Decides about each event that has the terms.</param>
public sealed class TrailSearch(Func<string, bool> matches)
{
    public static TrailSearch All { get; } = new(_ => true);

    /// <summary>An event must have one of the <see cref="TrailTerms"/> of each group.</summary>
    public ulong[][] Terms { get; init; } = [];

    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Returns the newest events that match, oldest first.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public List<string> ReadNewest(string folder, int count, CancellationToken cancel)
    {
        List<string> newest = [];
        foreach (var part in TrailPart.In(folder).Reverse().Where(CanMatch).TakeWhile(_ => newest.Count < count))
        {
            newest.AddRange(part.Use(present => NewestIn(present, count - newest.Count, cancel)));
        }

        newest.Reverse();
        return newest;
    }

    /// <summary>Returns the oldest event that a log still has, or null.</summary>
    public static string? ReadOldest(string folder) =>
        TrailPart
            .In(folder)
            .Select(part =>
            {
                using var content = part.Use(present => present.Open());
                return TrailLines.Of(content).Where(line => TrailLines.IsEvent(line.Span)).Select(line => TrailLines.Text(line.Span)).FirstOrDefault();
            })
            .FirstOrDefault(line => line is not null);

    /// <summary>Returns all events that match, oldest first.</summary>
    public IEnumerable<string> Read(string folder) => TrailPart.In(folder).Where(CanMatch).SelectMany(part => ReadNewestFirst(part).AsEnumerable().Reverse());

    private List<string> ReadNewestFirst(TrailPart part) => part.Use(present => NewestIn(present, int.MaxValue, CancellationToken.None));

    // A part's day is never before that of its events, except around midnight. It can be much later, if the clock was set back.
    private bool CanMatch(TrailPart part) => part.Day.DayNumber + 1 >= DateOnly.FromDateTime(Since.UtcDateTime).DayNumber;

    private List<string> NewestIn(TrailPart part, int count, CancellationToken cancel)
    {
        if (part.Form == PartForm.Gone)
        {
            return [];
        }

        using var file = part.OpenFile();
        if (part.Form == PartForm.Plain)
        {
            return [.. Matching(TrailLines.FromEnd(file), cancel).Take(count)];
        }

        if (TrailBlock.ReadIndex(part, file.Length) is not { } blocks)
        {
            using var content = part.Open();
            return [.. Matching(TrailLines.Of(content), cancel).TakeLast(count).Reverse()];
        }

        var (since, until) = (Since.ToUnixTimeSeconds(), Until.ToUnixTimeSeconds());
        return
        [
            .. blocks
                .Where(block => block.Last >= since && block.First <= until && Array.TrueForAll(Terms, group => Array.Exists(group, block.MayHave)))
                .Reverse()
                .SelectMany(block => Matching(TrailLines.Of(block.Read(file)), cancel).Reverse())
                .Take(count),
        ];
    }

    private IEnumerable<string> Matching(IEnumerable<ReadOnlyMemory<byte>> lines, CancellationToken cancel)
    {
        List<ulong> terms = [];
        foreach (var line in lines)
        {
            cancel.ThrowIfCancellationRequested();
            if (TrailLines.IsEvent(line.Span) && HasTerms(line.Span, terms) && TrailLines.Text(line.Span) is var text && matches(text))
            {
                yield return text;
            }
        }
    }

    private bool HasTerms(ReadOnlySpan<byte> line, List<ulong> terms)
    {
        terms.Clear();
        _ = Terms is [] ? [] : TrailTerms.Collect(line, terms);
        foreach (var group in Terms)
        {
            if (!CollectionsMarshal.AsSpan(terms).ContainsAny(group))
            {
                return false;
            }
        }

        return true;
    }
}
