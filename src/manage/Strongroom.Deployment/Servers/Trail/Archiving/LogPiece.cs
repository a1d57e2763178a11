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

    /// <summary>Returns the pieces that cover a file from this offset, in order, up to the first hole.</summary>
    public static IEnumerable<LogPiece> ChainFrom(long offset, IEnumerable<LogPiece> pieces)
    {
        foreach (var piece in pieces.OrderBy(piece => piece.Offset).ThenByDescending(piece => piece.Length))
        {
            var isEmptyFile = piece.Length + offset == 0; // Its only piece has no bytes.
            if (piece.Offset <= offset && (piece.Offset + piece.Length > offset || isEmptyFile))
            {
                offset = piece.Offset + piece.Length;
                yield return piece;
            }
        }
    }

    /// <summary>Returns the length that the pieces have without a hole; null if the first piece is missing.</summary>
    public static long? FindContiguousLength(IEnumerable<LogPiece> pieces) =>
        ChainFrom(0, pieces).LastOrDefault() is { } last ? last.Offset + last.Length : null;

    /// <summary>Returns the pieces of a finished file in order, or null if some are missing. If the file is stored
    /// in several lengths, the longest complete one counts.</summary>
    public static LogPiece[]? FindCompleteChain(IEnumerable<LogPiece> pieces) =>
        pieces
            .OrderByDescending(piece => piece.Total)
            .GroupBy(piece => piece.Total, (_, same) => ChainFrom(0, same).ToArray())
            .FirstOrDefault(chain => chain is [.., var last] && last.Offset + last.Length == last.Total);

    public static bool IsCertificate(string file) => file.EndsWith(".crt", StringComparison.Ordinal);

    /// <summary>Whether a file has all records of its part or segment, compressed or not.</summary>
    public static bool HasAllRecords(string file) => file.Split('.') is [.., "jsonl" or "log"] or [.., "jsonl" or "log", "gz"];

    /// <summary>Returns the names of the files that replace a local file: compressed, or without the uses of keys.</summary>
    public static string[] LaterForms(string file) =>
        file.Contains(".jsonl", StringComparison.Ordinal) ? [$"{file}.gz", $"{StemOf(file)}.changes.gz"] : [$"{file}.gz"];

    /// <summary>Returns the name of the part to which a file belongs: its name up to the second dot.</summary>
    public static string StemOf(string file) => string.Join('.', file.Split('.').Take(2));
}
