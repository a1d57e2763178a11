using System.Diagnostics;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>All copies of one part, in a local folder and in the repository. It remembers what a reader could not get. Not thread-safe.</summary>
/// <param name="local">Names the part in the local folder, which need not have it.</param>
internal sealed class PartCopies(TrailPart local, ITrailArchive? archive)
{
    private readonly TrailPart? _inRepository = archive is null ? null : local with { Folder = archive.Location, Archive = archive };

    public TrailPart Local => local;

    /// <summary>The lines that reached the repository while the part grew, or null.</summary>
    public TrailPart? StoredPrefix => ListExisting(_inRepository, PartForm.Plain).FirstOrDefault();

    /// <summary>The parts with this name in the log's earlier branches.</summary>
    public PartCopies[] Earlier { get; init; } = [];

    /// <summary>The copy that has the most marks.</summary>
    public TrailPart WithMostMarks
    {
        get
        {
            if (_inRepository is null || !_inRepository.Has(_inRepository.Marks))
            {
                return local;
            }

            var file = new FileInfo(local.Marks);
            return !file.Exists || file.Length < _inRepository.Archive!.FindFinalLength(file.Name) ? _inRepository : local;
        }
    }

    public SignedMark? First => field ??= ReadMark(MarkFile.ReadFirst);

    public SignedMark? Last => field ??= ReadMark(MarkFile.ReadLast);

    public SignedMark? LastSigned => field ??= ReadMark(MarkFile.ReadLastSigned);

    /// <summary>The first error that made a reader get less than the listed files have; null if none did.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The time of its newest event in seconds since 1970, if a search has read its index.</summary>
    public long? LastSecond { get; set; }

    /// <summary>Returns the existing forms, fullest first. Lack says why calls are missing, or is null.</summary>
    /// <remarks>Files are looked up lazily, because the part may be compressed or thinned meanwhile.</remarks>
    public IEnumerable<(TrailPart Part, GapCause? Lack)> ListForms()
    {
        List<TrailPart> shortened = [];
        var onDisk = ListExisting(local, PartForm.Plain, PartForm.Compressed);
        foreach (var part in onDisk.Concat(ListExisting(_inRepository, PartForm.Compressed, PartForm.Plain)))
        {
            if (IsShortened(part))
            {
                shortened.Add(part);
                continue;
            }

            yield return (part, null);
        }

        // A copy in an earlier branch of the log has the same lines if it ends with the same mark.
        var withSameMark = Earlier.Where(other => Last is not null && other.Last?.Mark == Last.Mark);
        foreach (var form in withSameMark.SelectMany(other => other.ListForms()).Where(form => form.Lack is null))
        {
            yield return form;
        }

        foreach (var part in ListExisting(local, PartForm.Changes).Concat(ListExisting(_inRepository, PartForm.Changes)))
        {
            yield return (part, GapCause.UsesDeleted);
        }

        foreach (var part in shortened)
        {
            yield return (part, GapCause.Deleted);
        }

        yield return (local with { Form = PartForm.Gone }, GapCause.Deleted);
    }

    /// <summary>
    /// Reads the fullest copy that is readable. The last resort is <see cref="PartForm.Gone"/>, which has no lines.
    /// Sets <see cref="Failure"/> if an error has forced the use of an incomplete copy.
    /// </summary>
    /// <param name="needsOnlyChanges">Tries the local copy with only changes first. It counts as complete.</param>
    public T Read<T>(Func<TrailPart, T> read, bool needsOnlyChanges = false)
    {
        GapCause? noGap = null;
        var thinned = needsOnlyChanges ? ListExisting(local, PartForm.Changes).Select(part => (part, noGap)) : [];
        Exception? firstError = null;
        foreach (var (part, gap) in thinned.Concat(ListForms()))
        {
            try
            {
                var result = read(part);
                if (gap is not null)
                {
                    Failure ??= firstError;
                }

                return result;
            }
            catch (FileNotFoundException) when (part.Archive is null && !part.Has(part.File))
            {
                // The part was compressed or thinned meanwhile.
            }
            catch (InvalidDataException damaged)
            {
                firstError ??= new InvalidDataException($"{part.File} is damaged", damaged);
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                firstError ??= unreadable;
            }
        }

        throw new UnreachableException("A part without lines can always be read.");
    }

    private static IEnumerable<TrailPart> ListExisting(TrailPart? place, params PartForm[] forms) =>
        place is null ? [] : forms.Select(form => place with { Form = form }).Where(part => part.Has(part.File));

    // Whether a plain file is shorter than its last mark says.
    private bool IsShortened(TrailPart part)
    {
        // Read the mark before the file's length. Otherwise a newer mark could make the file look too short.
        if (part.Form != PartForm.Plain || Last is not { Mark.Bytes: var markedLength })
        {
            return false;
        }

        try
        {
            using var lines = part.Open();
            return lines.Length < markedLength;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false; // The reader meets the same failure, and reports it.
        }
    }

    private SignedMark? ReadMark(Func<TrailPart, SignedMark?> read)
    {
        try
        {
            var marked = WithMostMarks;
            return marked.Has(marked.Marks) ? read(marked) : null;
        }
        catch (InvalidDataException)
        {
            return null; // The verification names the line.
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            Failure ??= unreadable;
            return null;
        }
    }
}
