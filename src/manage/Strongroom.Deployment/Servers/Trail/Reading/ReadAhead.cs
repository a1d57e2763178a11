using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Downloads several pieces at once when a reader walks through them in either direction. Not thread-safe.</summary>
/// <param name="row">The pieces in their order. Other pieces are downloaded singly.</param>
internal sealed class ReadAhead(LogPiece[] row, Func<LogPiece, Task<byte[]?>> download)
{
    public const int MaxPieces = 8;

    private readonly Dictionary<LogPiece, int> _indexes = row.Index().ToDictionary(at => at.Item, at => at.Index);
    private Dictionary<int, Task<byte[]?>> _fetched = [];
    private int? _lastIndex;

    public async Task<byte[]?> GetAsync(LogPiece piece)
    {
        if (!_indexes.TryGetValue(piece, out var at))
        {
            return await download(piece);
        }

        var step = at - (_lastIndex ?? at); // 1 or -1 while the reader walks through the pieces
        _lastIndex = at;
        if (!_fetched.ContainsKey(at))
        {
            _fetched = Enumerable
                .Range(0, Math.Abs(step) == 1 ? MaxPieces : 1)
                .Select(ahead => at + (ahead * step))
                .Where(index => index >= 0 && index < row.Length)
                .ToDictionary(index => index, index => download(row[index]));

            // A failure matters only if the reader asks for that piece.
            await Task.WhenAll(_fetched.Values.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await _fetched[at];
    }
}
