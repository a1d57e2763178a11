using System.Globalization;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>A piece of a log's file. Its name in the repository is FILE~OFFSET~LENGTH~TOTAL.</summary>
/// <param name="Total">The length of a file that never changes; 0 for a file that can grow.</param>
internal sealed record LogPiece(string File, long Offset, int Length, long Total)
{
    public const int MaxLength = 8 << 20;

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{File}~{Offset}~{Length}~{Total}");

    public DateTimeOffset Written { get; init; }

    public bool IsOfGrowingFile => Total == 0 && Length > 0;

    public static bool IsValidName(string text) => text is [not '.', ..] && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-');

    public static LogPiece? Parse(StoredFile stored) =>
        stored.Name.Split('~') is [var file, var offsetText, var lengthText, var totalText]
        && IsValidName(file)
        && long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
        && int.TryParse(lengthText, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
        && long.TryParse(totalText, NumberStyles.None, CultureInfo.InvariantCulture, out var total)
        && length <= MaxLength
            ? new(file, offset, length, total) { Written = stored.Written }
            : null;

    /// <summary>Returns the pieces that cover a file from this offset, in order, until a piece is missing.</summary>
    public static IEnumerable<LogPiece> ChainFrom(long offset, IEnumerable<LogPiece> pieces)
    {
        foreach (var piece in pieces.OrderBy(piece => piece.Offset).ThenByDescending(piece => piece.Length))
        {
            var pieceEnd = piece.Offset + piece.Length;
            var isEmptyFile = offset == 0 && piece.Length == 0;
            if (piece.Offset <= offset && (pieceEnd > offset || isEmptyFile))
            {
                offset = pieceEnd;
                yield return piece;
            }
        }
    }

    /// <summary>Returns the file's length up to the first missing piece. Null if no piece has offset 0.</summary>
    public static long? FindContiguousLength(IEnumerable<LogPiece> pieces) =>
        ChainFrom(0, pieces).LastOrDefault() is { } last ? last.Offset + last.Length : null;

    /// <summary>Returns the pieces of a finished file in order, or null if some are missing. If the file is stored
    /// in several lengths, the longest complete one counts.</summary>
    public static LogPiece[]? FindCompleteChain(IEnumerable<LogPiece> pieces) =>
        pieces
            .OrderByDescending(piece => piece.Total)
            .GroupBy(piece => piece.Total)
            .Select(sameTotal => ChainFrom(0, sameTotal).ToArray())
            .FirstOrDefault(chain => chain is [.., var last] && last.Offset + last.Length == last.Total);

    public static bool IsCertificate(string file) => file.EndsWith(".crt", StringComparison.Ordinal);

    /// <summary>Whether a file has all records of its part or segment, compressed or not.</summary>
    public static bool HasAllRecords(string file) => file.Split('.') is [.., "jsonl" or "log"] or [.., "jsonl" or "log", "gz"];

    /// <summary>Returns the names that a local file can get later. Any file can be compressed. A part of the trail
    /// (.jsonl) can also be reduced to the events that changed something.</summary>
    public static string[] LaterForms(string file) =>
        file.Contains(".jsonl", StringComparison.Ordinal) ? [$"{file}.gz", $"{PartNameOf(file)}.changes.gz"] : [$"{file}.gz"];

    /// <summary>Returns the name of the part to which a file belongs: its name up to the second dot.</summary>
    public static string PartNameOf(string file) => string.Join('.', file.Split('.').Take(2));
}
