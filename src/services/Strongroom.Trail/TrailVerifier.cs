using System.Globalization;
using System.Text;

namespace Strongroom.Trail;

/// <summary>Verifies a trail: its hash chain, its marks and their signatures, and its indexes. It needs only the files.</summary>
public sealed class TrailVerifier
{
    private readonly TrailChain _chain = new();
    private readonly TrailTrust _trust;
    private readonly MarkCheck _marks;
    private TrailVerdict _verdict = new();
    private long _calls;
    private long _signedCalls;

    // Whether the chain's value before the next part is known.
    private bool _isChained;

    private TrailVerifier(string folder, TrailTrust trust)
    {
        _trust = trust;
        _marks = new(folder, trust);
    }

    public static TrailVerdict Run(string folder, TrailTrust trust) => Run(new TrailSource(folder), trust);

    /// <summary>Verifies the parts in order, from about the first day of the period.</summary>
    /// <remarks>If parts are missing because they have expired or are unreachable, it starts after them.</remarks>
    public static TrailVerdict Run(TrailSource log, TrailTrust trust)
    {
        var folder = log.Folder;
        var verifier = new TrailVerifier(folder, trust);
        var indexAfterHole = FindStart(log, trust);
        var hasStart = indexAfterHole is null;
        var parts = log.Parts[(indexAfterHole ?? 0)..];
        verifier._verdict = new() { HasStart = hasStart };
        var firstInPeriod = Array.FindIndex(parts, part => part.Local.Day >= trust.FirstDay);
        string? fault = null;
        var at = firstInPeriod < 0 ? Math.Max(0, parts.Length - 1) : firstInPeriod;
        try
        {
            while (at > 0 && !TryStartChainAt(at))
            {
                at--;
            }

            for (; at < parts.Length; at++)
            {
                verifier.VerifyPart(parts[at], isFirst: at == 0 && hasStart, isLast: at == parts.Length - 1);
            }

            verifier._marks.RequireAnchor();
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            var hasPath = error.Message.Contains(folder, StringComparison.Ordinal) || error.Message.Contains(parts[at].Local.Name, StringComparison.Ordinal);
            fault = hasPath ? error.Message : $"{ChooseForm(parts[at]).File} can't be read: {error.Message.TrimEnd('.')}";
        }

        return verifier._verdict with
        {
            Calls = verifier._calls,
            Unsigned = verifier._calls - verifier._signedCalls,
            Break = fault,
            Newest = verifier._marks.Newest,
            Servers = verifier._marks.Servers,
        };

        bool TryStartChainAt(int index) =>
            trust.BeginsByFirstDay(parts[index].Local) || verifier.TryContinue(parts[index - 1].WithMostMarks, parts[index].WithMostMarks);
    }

    /// <summary>Whether a form of a part has the lines that its marks describe. It checks no signature.</summary>
    public static bool IsWhole(TrailPart part) => IsWhole(part, part);

    /// <summary>Whether a form of a part has the lines that the marks of another copy describe.</summary>
    public static bool IsWhole(TrailPart part, TrailPart marked)
    {
        try
        {
            var marks = MarkFile.Read(marked);
            using var content = part.Open();
            new TrailVerifier(part.Folder, new TrailTrust([])).VerifyLines(part, content, marks, isFirst: false);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    // A hole is a run of missing parts. It is excused if the repository is unreachable, or if its parts have expired.
    // Returns the index of the part after the last excused hole, or null if there is none.
    private static int? FindStart(TrailSource log, TrailTrust trust)
    {
        for (var at = log.Parts.Length - 1; at >= 0; at--)
        {
            var followsOutageHole = log.Outage is not null && FollowsMissingPart(at);
            if (followsOutageHole || FollowsExpiredHole(at, log.Parts[at]))
            {
                return at;
            }
        }

        return null;

        bool FollowsMissingPart(int at) => log.HasHoleBefore(at) || (at > 0 && IsGoneEarly(log.Parts[at - 1]));
        bool FollowsExpiredHole(int at, PartCopies part) =>
            part.Local.Day <= DateOnly.FromDateTime(trust.ExpiredBefore.UtcDateTime) && log.HasHoleBefore(at) && IsExpired(part);
        bool IsExpired(PartCopies copies) => copies.LastSigned?.Signature!.Head.Time < trust.ExpiredBefore;

        bool IsGoneEarly(PartCopies copies) => ChooseForm(copies).Form == PartForm.Gone && !IsExpired(copies);
    }

    // Returns the fullest form of a part. For a part that is still being written, it returns the local file
    // instead of the repository's copy, so that a truncation is noticed.
    private static TrailPart ChooseForm(PartCopies copies)
    {
        var fullest = copies.ListForms().First().Part;
        var written = copies.Local with { Form = PartForm.Plain };
        var isBeingWritten = fullest.Form == PartForm.Plain && copies.WithMostMarks.Archive is null && written.Has(written.File);
        return isBeingWritten ? written : fullest;
    }

    private static IEnumerable<ReadOnlyMemory<byte>> ReadLinesCheckingIndex(TrailPart part, Stream content)
    {
        using var file = part.Form is PartForm.Compressed or PartForm.Changes ? part.OpenStored(part.File) : null;
        var blocks = file is null ? null : TrailBlock.ReadIndex(part, file.Length);
        var linesOfBlocks = blocks?.SelectMany(block => TrailLines.Read(RequireIndexed(block, block.Read(file!))));
        foreach (var line in linesOfBlocks ?? TrailLines.Read(content))
        {
            yield return line;
        }

        // A wrong entry would hide events from searches.
        MemoryStream RequireIndexed(TrailBlock block, MemoryStream lines)
        {
            var expected = TrailBlock.Create(block.Offset, block.Length, lines);
            var isWhole = lines.Length > 0 && lines.GetBuffer()[lines.Length - 1] == '\n';
            lines.Position = 0;
            var fitsIndex = (expected.First, expected.Last) == (block.First, block.Last) && expected.Filter.AsSpan().SequenceEqual(block.Filter);
            return isWhole && fitsIndex ? lines : throw new InvalidDataException($"{part.Index} does not describe its part. Delete it, and verify again");
        }
    }

    // Starts the chain at the last mark of `before`, if that mark is signed and `next` has marks too.
    // A missing part between the two then breaks the chain.
    private bool TryContinue(TrailPart before, TrailPart next)
    {
        if (!next.Has(next.Marks) || MarkFile.Read(before) is not [.., { Signature: not null } last] marks)
        {
            return false;
        }

        _marks.VerifyPart(before, marks);
        _chain.ContinueFrom(Encoding.ASCII.GetBytes(last.Mark.Chain));
        _isChained = true;
        return true;
    }

    private void VerifyPart(PartCopies copies, bool isFirst, bool isLast)
    {
        var withMarks = copies.WithMostMarks;

        // Read the marks before the lines, so that every line that they cover is already written.
        var marks = MarkFile.Read(withMarks);
        var hasUnsignedCalls = _calls > _signedCalls;
        _marks.VerifyPart(withMarks, marks);
        var lastSigned = marks.FindLast(mark => mark.Signature is not null)?.Signature!.Head;
        if (marks is [_, ..] && hasUnsignedCalls)
        {
            throw new InvalidDataException($"{withMarks.Marks}: the part before it has calls without a mark");
        }

        var (part, content) = ChooseForm(copies).UseCurrentForm(form => (form, form.Open()));
        var lacksLines = part.Form is PartForm.Changes or PartForm.Gone;
        using (content)
        {
            var isExpired = lastSigned?.Time < _trust.ExpiredBefore;
            var lacksEarlierParts = isFirst && !_trust.BeginsByFirstDay(part) && marks is [{ Signature.Head.Sequence: > 1 }, ..];
            var mustBeKept = !isExpired && _trust.Since < lastSigned?.Time;
            if (mustBeKept && (part.Form == PartForm.Gone || lacksEarlierParts))
            {
                var deleted = part.Form == PartForm.Gone ? "the calls of" : "the parts before";
                throw new InvalidDataException($"{deleted} {Path.Combine(part.Folder, part.Name)} were deleted before their retention had ended");
            }

            var lacksSuccessor = isLast && !isExpired;
            if (lacksLines && (lacksSuccessor || lastSigned is null))
            {
                throw new InvalidDataException($"{part.File}: its signature or the part after it is missing");
            }

            if (part.Form == PartForm.Gone)
            {
                _verdict = _verdict with { HasStart = false };
            }
            else
            {
                VerifyLines(part, content, marks, isFirst);
            }
        }

        // Without all lines, the chain continues from the last mark.
        if (lacksLines)
        {
            _verdict = part.Form == PartForm.Changes ? _verdict with { UsesDeletedUntil = lastSigned!.Time } : _verdict;
            _chain.ContinueFrom(Encoding.ASCII.GetBytes(marks[^1].Mark.Chain));
            _isChained = true;
        }
    }

    private void VerifyLines(TrailPart part, Stream content, List<SignedMark> marks, bool isFirst)
    {
        var lineNumber = 0;
        var calls = 0L;
        var changesHash = "";
        var nextMark = 0;
        var hasAllLines = part.Form != PartForm.Changes;
        foreach (var line in ReadLinesCheckingIndex(part, content))
        {
            lineNumber++;
            if (!TrailLines.IsEvent(line.Span))
            {
                // This line gives the chain's value: at the start of a part, or before each change of a thinned part.
                ContinueChain(TrailLines.ChainValueOf(line.Span));
            }
            else if (lineNumber == 1 || !_chain.AdvanceAndVerify(line.Span) || !FitsForm(line.Span))
            {
                throw Broken("the line was changed, or lines before it were removed or added");
            }
            else
            {
                calls++;
                _calls++;
                changesHash = TrailLines.IsChange(line.Span) ? TrailMark.AddChange(changesHash, line.Span) : changesHash;
            }

            // Check the marks that end at this line.
            for (; hasAllLines && nextMark < marks.Count && marks[nextMark].Mark.Calls == calls; nextMark++)
            {
                if (marks[nextMark].Mark.Chain != _chain.Last || marks[nextMark].Mark.Changes != changesHash)
                {
                    _calls = _signedCalls;
                    throw Broken("the lines up to this one are not those that were signed");
                }

                _signedCalls = marks[nextMark].Signature is null ? _signedCalls : _calls;
            }
        }

        if (hasAllLines && nextMark < marks.Count)
        {
            throw Broken($"the file was shortened: it has {calls} of {marks[^1].Mark.Calls} marked calls");
        }

        if (!hasAllLines && marks.LastOrDefault()?.Mark.Changes != changesHash)
        {
            throw Broken("management events were removed or added");
        }

        _signedCalls = hasAllLines ? _signedCalls : _calls;

        void ContinueChain(ReadOnlySpan<byte> value)
        {
            var continuesChain = lineNumber == 1 && (!_isChained || _chain.HasValue(value));
            if (value.IsEmpty || (hasAllLines && !continuesChain))
            {
                throw Broken("the file does not continue the one before");
            }

            // A log's very first line continues from zeros.
            var lacksStart = isFirst && hasAllLines && value.ContainsAnyExcept((byte)'0');
            _verdict = lacksStart ? _verdict with { HasStart = false } : _verdict;
            _chain.ContinueFrom(value);
            _isChained = true;
        }

        bool FitsForm(ReadOnlySpan<byte> line) => hasAllLines || TrailLines.IsChange(line);
        InvalidDataException Broken(string cause) => new(string.Create(CultureInfo.InvariantCulture, $"{part.File}, line {lineNumber}: {cause}"));
    }
}
