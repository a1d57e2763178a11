using System.Globalization;

namespace Strongroom.Audit;

/// <summary>
/// Tells an HSM which of its segments the backup repository has. The receipt is a file beside the segments, so only a user who could delete those can write
/// it. It has the name and length of the newest segment that was read back together with all earlier ones.
/// </summary>
public static class StoredReceipt
{
    public const string FileName = "in-repository";

    /// <summary>The reason in the record of a cut that relies on a receipt. A reader must still find the segments in the repository.</summary>
    public const string CutReason = "moved to the backup repository";

    /// <summary>Returns the receipt for the last of the leading segments that were read back. Empty if none.</summary>
    /// <param name="isReadBack">Whether the compressed segment at a path was read back from the repository.</param>
    public static string Describe(string folder, Func<string, bool> isReadBack)
    {
        var stored = LogFiles.Segments(folder).TakeWhile(segment => segment.Compressed && isReadBack(segment.Path));
        return stored.LastOrDefault() is { } last ? TextOf(last) : "";
    }

    /// <summary>Returns the number of the last segment that is stored in the backup repository.</summary>
    /// <returns>0 if the receipt matches no segment. Null if there is no receipt, and so no repository.</returns>
    public static uint? Read(string folder)
    {
        try
        {
            var receipt = File.ReadAllText(Path.Combine(folder, FileName));
            var segmentName = receipt.Split(' ')[0];
            var namedSegment = LogFiles.Segments(folder).FirstOrDefault(segment => Path.GetFileName(segment.Path) == segmentName);
            return namedSegment is { Compressed: true } && TextOf(namedSegment) == receipt ? namedSegment.Number : 0;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    // Returns "NAME LENGTH". Empty if the file is gone, because the HSM can delete it at any time.
    private static string TextOf(SegmentFile segment) =>
        new FileInfo(segment.Path) is { Exists: true } file ? string.Create(CultureInfo.InvariantCulture, $"{file.Name} {file.Length}") : "";
}
