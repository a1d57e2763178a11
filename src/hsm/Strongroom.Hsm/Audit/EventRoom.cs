namespace Strongroom.Hsm.Audit;

/// <summary>Space in the log for the events of one request. Dispose it once, after these events were appended.</summary>
public sealed class EventRoom : IDisposable
{
    private readonly LogWriter? _writer;

    internal EventRoom(LogWriter? writer) => _writer = writer;

    /// <summary>For a request that may run without space in the log.</summary>
    public static EventRoom Unneeded { get; } = new(null);

    public void Dispose() => _writer?.Release();
}
