using System.Collections.Concurrent;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Work;

/// <summary>
/// Why the last attempt of a step failed, and when the next one is due: after 5 s, then after twice as long each time, up to 5 minutes. A new process tries
/// everything immediately.
/// </summary>
internal sealed class Troubles(TimeProvider time)
{
    private static readonly RetryPause FirstPause = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(5));

    private readonly ConcurrentDictionary<string, (string Cause, RetryPause Pause, long Since)> _failures = new(StringComparer.Ordinal);

    /// <summary>Null if the last attempt succeeded, or if there was none.</summary>
    public string? FindLastFailure(string subject) => _failures.TryGetValue(subject, out var trouble) ? trouble.Cause : null;

    public bool MayTry(string subject) => !_failures.TryGetValue(subject, out var trouble) || time.GetElapsedTime(trouble.Since) >= trouble.Pause.Length;

    public void Add(string subject, string cause) =>
        _failures.AddOrUpdate(
            subject,
            addValueFactory: _ => (cause, FirstPause, time.GetTimestamp()),
            updateValueFactory: (_, last) => (cause, last.Pause.Next, time.GetTimestamp())
        );

    /// <summary>Forgets the failures, after a success or when the owner requests something new.</summary>
    public void Forget(string subject) => _failures.TryRemove(subject, out _);
}
