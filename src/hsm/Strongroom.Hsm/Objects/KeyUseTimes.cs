using System.Collections.Concurrent;

namespace Strongroom.Hsm.Objects;

/// <summary>When this HSM last used each token key. The times are only in memory, so that a use needs no write. The audit log has all uses.</summary>
internal sealed class KeyUseTimes
{
    // Whole seconds of a clock that nobody can set. Most uses only read their entry, so threads that share a key don't slow each other.
    private readonly ConcurrentDictionary<ObjectHandle, long> _seconds = new();

    private static long NowInSeconds => Environment.TickCount64 / 1000;

    public void RecordUse(ObjectHandle key)
    {
        long now = NowInSeconds;
        if (key.IsSession)
        {
            return;
        }

        bool isUpToDate = _seconds.TryGetValue(key, out long lastUse) && lastUse == now;
        if (!isUpToDate)
        {
            _seconds[key] = now;
        }
    }

    /// <summary>Returns null if the key has not been used since this HSM started.</summary>
    public TimeSpan? TimeSinceLastUse(ObjectHandle key) => _seconds.TryGetValue(key, out long lastUse) ? TimeSpan.FromSeconds(NowInSeconds - lastUse) : null;

    public void Forget(ObjectHandle key) => _seconds.TryRemove(key, out _);
}
