using System.Globalization;

namespace Strongroom.Audit;

/// <summary>The file of one segment, in the folder of a log or of an export.</summary>
/// <param name="Number">Number of the segment, from 1.</param>
/// <param name="Compressed">Whether it is compressed with gzip (RFC 1952). Only finished segments are.</param>
public sealed record SegmentFile(uint Number, string Path, bool Compressed);

/// <summary>
/// The names of a log's files: segment-00000001.log, and segment-00000001.log.gz if it is compressed. An export also contains hsm.crt (the
/// HSM's certificates, PEM) and end.json (its newest signed head).
/// </summary>
public static class LogFiles
{
    public const string Certificates = "hsm.crt";
    public const string End = "end.json";

    public static string NameOf(uint number, bool compressed) =>
        string.Create(CultureInfo.InvariantCulture, $"segment-{number:d8}.log{(compressed ? ".gz" : "")}");

    /// <summary>Opens a segment that was listed before. The HSM may have compressed it since.</summary>
    /// <exception cref="FileNotFoundException">The segment does not exist in either form.</exception>
    public static SegmentReader Open(SegmentFile file)
    {
        try
        {
            return SegmentReader.Open(file.Path);
        }
        catch (FileNotFoundException) when (!file.Compressed)
        {
            return SegmentReader.Open(Path.Combine(Path.GetDirectoryName(file.Path)!, NameOf(file.Number, compressed: true)));
        }
    }

    /// <summary>Lists the segments by number. After an interrupted compression, the uncompressed file wins.</summary>
    public static IReadOnlyList<SegmentFile> Segments(string directory)
    {
        var found = new SortedDictionary<uint, SegmentFile>();
        foreach (var path in Directory.EnumerateFiles(directory, "segment-*"))
        {
            var name = Path.GetFileName(path);
            var compressed = name.EndsWith(".log.gz", StringComparison.Ordinal);
            if (NumberOf(name) is not { } number || (compressed && found.ContainsKey(number)))
            {
                continue;
            }

            found[number] = new SegmentFile(number, path, compressed);
        }

        return [.. found.Values];
    }

    /// <summary>Returns the number in the name of a segment's file. Null for any other name.</summary>
    public static uint? NumberOf(string name)
    {
        var hasExtension = name.EndsWith(".log", StringComparison.Ordinal) || name.EndsWith(".log.gz", StringComparison.Ordinal);
        if (!hasExtension || !name.StartsWith("segment-", StringComparison.Ordinal))
        {
            return null;
        }

        var digits = name.Split('.')[0].AsSpan("segment-".Length);
        return uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
