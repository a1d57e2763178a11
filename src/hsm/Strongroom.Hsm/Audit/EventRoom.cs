namespace Strongroom.Hsm.Audit;

/// <summary>Space in the log for the events of one request. Dispose it once, after these events were appended.</summary>
public sealed class EventRoom : IDisposable
{
    private readonly LogWriter? _writer;
    private readonly int _textBytes;

    internal EventRoom(LogWriter? writer, int textBytes)
    {
        _writer = writer;
        _textBytes = textBytes;
    }

    /// <summary>For a request that may run without space in the log.</summary>
    public static EventRoom Unneeded { get; } = new(writer: null, 0);

    public void Dispose() => _writer?.Release(_textBytes);
}
