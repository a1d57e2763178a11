using System.Globalization;
using Strongroom.Deployment.Backups.Stores;

namespace Strongroom.Deployment.Trail;

/// <summary>A piece of a log's file. Its name in the store is FILE~OFFSET~LENGTH~TOTAL.</summary>
/// <param name="Total">The length of a file that never changes; 0 for a file that can grow.</param>
internal sealed record LogPiece(string File, long Offset, int Length, long Total)
{
    public const int MaxLength = 8 << 20;

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{File}~{Offset}~{Length}~{Total}");

    public DateTimeOffset Written { get; init; }

    public static LogPiece? Parse(StoredFile stored) =>
        stored.Name.Split('~') is [[not '.', ..] file, var start, var size, var whole]
        && file.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-')
        && long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
        && int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
        && long.TryParse(whole, NumberStyles.None, CultureInfo.InvariantCulture, out var total)
        && length <= MaxLength
            ? new(file, offset, length, total) { Written = stored.Written }
            : null;

    /// <summary>Returns the pieces that continue a file without a hole.</summary>
    public static IEnumerable<LogPiece> From(long offset, IEnumerable<LogPiece> pieces)
    {
        foreach (var piece in pieces.OrderBy(piece => piece.Offset).ThenByDescending(piece => piece.Length))
        {
            if (piece.Offset <= offset && (piece.Offset + piece.Length > offset || piece.Length + offset == 0))
            {
                offset = piece.Offset + piece.Length;
                yield return piece;
            }
        }
    }

    /// <summary>Whether one file is a later form of another: compressed, or without the uses of keys.</summary>
    public static bool Replaces(string later, string file) =>
        later == file + ".gz"
        || (later.Split('.', 3) is [var day, var number, "changes.gz"] && file.StartsWith($"{day}.{number}.jsonl", StringComparison.Ordinal));
}
