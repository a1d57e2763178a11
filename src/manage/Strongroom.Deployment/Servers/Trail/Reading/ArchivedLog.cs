using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>One listing of a log's files in the repository. Its streams read them from there, and block meanwhile. Not thread-safe.</summary>
internal sealed class ArchivedLog : ITrailArchive
{
    private readonly LogRepository _store;
    private readonly string _source;
    private readonly ReadAhead _pieces;
    private readonly CancellationToken _cancel;

    // After an outage has begun, each further file would wait for its own timeout.
    private IOException? _outage;

    private ArchivedLog(LogRepository store, string source, List<LogPiece> pieces, string[] growing, CancellationToken cancel)
    {
        _store = store;
        _source = source;
        _cancel = cancel;
        var wholeFiles = pieces.GroupBy(piece => piece.File).Select(LogPiece.FindCompleteChain).OfType<LogPiece[]>();
        Finished = wholeFiles.ToDictionary(chain => chain[0].File);
        Growing = [.. growing.Where(name => !Finished.ContainsKey(name) && !Finished.ContainsKey($"{name}.gz"))];
        Names = Finished.Keys.Concat(growing).ToHashSet();
        var indexes = Finished.Keys.Where(name => name.EndsWith(".jsonl.index", StringComparison.Ordinal)).Order(StringComparer.Ordinal);
        _pieces = new([.. indexes.SelectMany(name => Finished[name])], piece => store.TryGetAsync(source, piece, cancel));
    }

    /// <summary>The pieces of each file that never changes, if all of them have arrived.</summary>
    public Dictionary<string, LogPiece[]> Finished { get; }

    /// <summary>The files that can grow, and that no finished file replaces.</summary>
    public string[] Growing { get; }

    public IReadOnlySet<string> Names { get; }

    public string Location => $"{_store.Record.Store.TrimEnd('/')}/logs/{_store.Cluster}/{_source}";

    /// <param name="cancel">Also ends the reads of its files.</param>
    public static async Task<ArchivedLog> ListAsync(LogRepository store, string source, CancellationToken cancel)
    {
        var (pieces, growing) = await store.ListFilesAsync(source, cancel);
        return new(store, source, pieces, growing, cancel);
    }

    public long? FindFinalLength(string name) => Finished.GetValueOrDefault(name)?[0].Total;

    public Stream Open(string name)
    {
        var pieces = Finished.GetValueOrDefault(name);
        if (pieces is null && Names.Contains(name))
        {
            pieces = [.. LogPiece.ChainFrom(0, WaitUnlessOutage(() => _store.ListPiecesAsync(_source, name, _cancel)))];
        }

        if (pieces is null or [])
        {
            throw new FileNotFoundException($"{Location}/{name} was not found.");
        }

        return new PieceStream(pieces, piece =>
            WaitUnlessOutage(() => _pieces.GetAsync(piece))
            ?? throw new InvalidDataException($"{Location}/{piece.Name} is damaged, or was written with another region key")
        );
    }

    private T WaitUnlessOutage<T>(Func<Task<T>> ask)
    {
        if (_outage is not null)
        {
            throw new IOException(_outage.Message, _outage);
        }

        try
        {
            return Task.Run(ask, _cancel).GetAwaiter().GetResult();
        }
        catch (IOException failed) when (failed is not (FileNotFoundException or DirectoryNotFoundException))
        {
            _outage = failed;
            throw;
        }
    }
}
