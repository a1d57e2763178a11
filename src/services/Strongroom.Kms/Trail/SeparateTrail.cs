namespace Strongroom.Kms.Trail;

/// <summary>A log in the format of the KMS's log of calls, for calls that must be logged even while the KMS does not serve.</summary>
public sealed class SeparateTrail(string folder, TimeProvider time) : IDisposable
{
    private readonly Lock _lock = new();

    // Guarded by the lock. It is opened by the first call, and by the next one if that fails.
    private TrailLog? _log;

    /// <summary>Runs a call and logs it. The call does not begin if there is no room for its event.</summary>
    /// <param name="call">Adds its outcome to the event.</param>
    /// <exception cref="IOException">The log can't be written.</exception>
    public async Task<T> RunAsync<T>(JsonObject logged, Func<Task<T>> call)
    {
        using var place = Open().Promise(JsonText.Bytes(logged).Length + TrailEvent.MaxOutcomeLength);
        var result = await call();
        place.Append(JsonText.Bytes(logged));
        return result;
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _log?.Dispose();
        }
    }

    private TrailLog Open()
    {
        lock (_lock)
        {
            return _log ??= new TrailLog(folder, 16 << 20, time);
        }
    }
}
