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
        if (!_indexes.TryGetValue(piece, out var wanted))
        {
            return await download(piece);
        }

        var step = _lastIndex is { } last ? wanted - last : 0;
        _lastIndex = wanted;
        if (!_fetched.ContainsKey(wanted))
        {
            var isSequential = step is 1 or -1;
            var indexes = Enumerable.Range(0, isSequential ? MaxPieces : 1).Select(ahead => wanted + (ahead * step));
            _fetched = indexes.Where(index => index >= 0 && index < row.Length).ToDictionary(index => index, index => download(row[index]));

            // A failure matters only if the reader asks for that piece.
            await Task.WhenAll(_fetched.Values.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await _fetched[wanted];
    }
}
