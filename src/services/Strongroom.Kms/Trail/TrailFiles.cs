using System.Globalization;
using System.IO.Compression;
using System.Text;

namespace Strongroom.Kms.Trail;

/// <summary>
/// The files of the log of calls. Each day has one or more parts, numbered from 1. Each line is a JSON object, like the events of
/// CloudTrail. The first line of a part repeats the last value of the hash chain in the part before.
/// Finished parts are compressed.
/// </summary>
public static class TrailFiles
{
    internal const string Compressed = ".gz";
    private const string Ending = ".jsonl";

    /// <summary>Returns the files in a folder, oldest first.</summary>
    public static string[] In(string folder) =>
        !Directory.Exists(folder)
            ? []
            // While a part is being replaced by its compressed form, both files exist.
            :
            [
                .. Directory
                    .GetFiles(folder, "*" + Ending)
                    .Concat(Directory.GetFiles(folder, "*" + Ending + Compressed))
                    .GroupBy(WithoutCompression)
                    .Select(forms => forms.Max(StringComparer.Ordinal)!)
                    .Order(StringComparer.Ordinal),
            ];

    /// <summary>Returns all events, oldest first, without the lines that only continue the chain.</summary>
    public static IEnumerable<string> Read(string folder) => In(folder).SelectMany(file => Lines(file) ?? []).Where(IsEvent);

    /// <summary>
    /// Returns the newest events, oldest first. It begins with the newest part and reads each part from its end. So the length of the log does not matter.
    /// </summary>
    public static IReadOnlyList<string> ReadNewest(string folder, int count) => ReadNewest(folder, count, _ => true, _ => true);

    /// <summary>Returns the newest events that match, oldest first. It reads only the parts of the wanted days.</summary>
    public static IReadOnlyList<string> ReadNewest(string folder, int count, Func<string, bool> matches, Func<DateOnly, bool> isWanted)
    {
        var newest = new List<string>(); // newest first
        foreach (var file in In(folder).Reverse().Where(file => Parse(file) is not { } part || isWanted(part.Day)))
        {
            if (newest.Count >= count)
            {
                break;
            }

            newest.AddRange(NewestLines(file, count - newest.Count, line => IsEvent(line) && matches(line)));
        }

        newest.Reverse();
        return newest;
    }

    /// <summary>Whether a line is an event. Otherwise it only continues the chain.</summary>
    public static bool IsEvent(string line) => !IsBeginning(line);

    /// <summary>Checks the chain of every part.</summary>
    /// <returns>The number of events that the chain confirms, and the place where it breaks; null if it does not break.</returns>
    public static (long Events, string? Break) Verify(string folder) => Verify(folder, null);

    /// <param name="confirmed">Gets the chain's value of each line, including the lines that only continue the chain.</param>
    public static (long Events, string? Break) Verify(string folder, Action<string>? confirmed)
    {
        var (chain, events, isFirst) = (new TrailChain(), 0L, true);
        foreach (var file in In(folder))
        {
            if (Lines(file) is not { } lines)
            {
                isFirst = true; // all parts before this one were deleted too, so the next part is the first one
                continue;
            }

            var number = 0;
            foreach (var line in lines)
            {
                number++;
                var place = string.Create(CultureInfo.InvariantCulture, $"{file}, line {number}");
                if (IsBeginning(line))
                {
                    var value = line[Beginning.Length..^2];
                    if (number != 1 || (!isFirst && value != chain.Last))
                    {
                        return (events, $"{place}: the file does not continue the one before");
                    }

                    chain.Continue(value);
                    isFirst = false;
                }
                else if (number == 1 || TrailChain.Split(line) is not var (text, found) || chain.Next(text) != found)
                {
                    return (events, $"{place}: the line was changed, or lines before it were removed or added");
                }
                else
                {
                    events++;
                }

                confirmed?.Invoke(chain.Last);
            }
        }

        return (events, null);
    }

    internal static string Name(DateOnly day, int part) => string.Create(CultureInfo.InvariantCulture, $"{day:yyyy-MM-dd}.{part:0000}{Ending}");

    /// <summary>Returns the day and number of a part; null if the file is not a part of the log.</summary>
    internal static (DateOnly Day, int Part)? Parse(string path) =>
        Path.GetFileName(WithoutCompression(path)).Split('.') is [var day, var part, _]
        && DateOnly.TryParseExact(day, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
        && int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? (date, number)
            : null;

    internal static string BeginningOf(string value) => $"{Beginning}{value}\"}}";

    /// <summary>Returns the value that a line ends with, or that it repeats from the part before.</summary>
    internal static string? ValueOf(string line) => IsBeginning(line) ? line[Beginning.Length..^2] : TrailChain.Split(line)?.Value;

    private static string Beginning => "{\"continues\":\"";

    private static bool IsBeginning(string line) => line.StartsWith(Beginning, StringComparison.Ordinal) && line.Length == Beginning.Length + 66;

    private static string WithoutCompression(string path) => path.EndsWith(Compressed, StringComparison.Ordinal) ? path[..^Compressed.Length] : path;

    // Returns null if the part was deleted since it was listed. This happens when the log needs too much space. The oldest parts are deleted first.
    private static IEnumerable<string>? Lines(string path)
    {
        try
        {
            return Lines(Open(path));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    // If the last line has no end, it is being written now, or its writer stopped while it wrote the line. Nobody has got an answer to that call.
    private static IEnumerable<string> Lines(Stream file)
    {
        using var content = file;
        var buffer = new byte[64 * 1024];
        for (int kept = 0, read; (read = content.Read(buffer, kept, buffer.Length - kept)) > 0; )
        {
            var (start, end) = (0, kept + read);
            for (int length; (length = buffer.AsSpan(start..end).IndexOf((byte)'\n')) >= 0; start += length + 1)
            {
                yield return Encoding.UTF8.GetString(buffer, start, length);
            }

            kept = end - start;
            buffer.AsSpan(start..end).CopyTo(buffer);
            if (kept == buffer.Length)
            {
                Array.Resize(ref buffer, 2 * buffer.Length);
            }
        }
    }

    // Returns the newest line first. A compressed part can be read only from its beginning.
    private static IEnumerable<string> NewestLines(string path, int count, Func<string, bool> takes)
    {
        try
        {
            return path.EndsWith(Compressed, StringComparison.Ordinal)
                ? Lines(Open(path)).Where(takes).TakeLast(count).Reverse()
                : LinesFromEnd(OpenFile(path)).Where(takes).Take(count);
        }
        catch (FileNotFoundException)
        {
            // The part was deleted or compressed since it was listed.
            return Lines(path)?.Where(takes).TakeLast(count).Reverse() ?? [];
        }
    }

    // The last line counts only if it has an end, as in Lines.
    private static IEnumerable<string> LinesFromEnd(FileStream file)
    {
        using var content = file;
        var kept = Array.Empty<byte>(); // the beginning of the data read so far, up to the end of a line that begins before it
        var position = file.Length;
        for (var size = 64L * 1024; position > 0; size *= 2)
        {
            var length = (int)Math.Min(size, position);
            var buffer = new byte[length + kept.Length];
            position -= length;
            file.Position = position;
            file.ReadAtLeast(buffer.AsSpan(0, length), length, throwOnEndOfStream: false);
            kept.CopyTo(buffer, length);
            var end = buffer.AsSpan().LastIndexOf((byte)'\n');
            for (int begin; end >= 0 && ((begin = buffer.AsSpan(0, end).LastIndexOf((byte)'\n')) >= 0 || position == 0); end = begin)
            {
                yield return Encoding.UTF8.GetString(buffer, begin + 1, end - begin - 1);
            }

            kept = buffer[..(end + 1)];
        }
    }

    private static Stream Open(string path)
    {
        if (!path.EndsWith(Compressed, StringComparison.Ordinal))
        {
            try
            {
                return OpenFile(path);
            }
            catch (FileNotFoundException)
            {
                // Reading the parts before this one can take minutes. Meanwhile this part was compressed.
                path += Compressed;
            }
        }

        return new GZipStream(OpenFile(path), CompressionMode.Decompress);
    }

    private static FileStream OpenFile(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
}
