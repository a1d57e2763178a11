using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>Shares the result of a check among many callers, and limits their wait if the check hangs.</summary>
/// <param name="check">is cancelled after 1.5 s, and has half a second more to say why it has no result. Both are longer on an overloaded machine</param>
/// <param name="fresh">how long a result is good</param>
/// <param name="late">the result if there is none in time</param>
public sealed class CachedCheck<T>(Func<CancellationToken, Task<T>> check, TimeSpan fresh, T late, TimeProvider time)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private readonly Lock _lock = new();

    // Both under the lock.
    private Task<T> _newest = Task.FromResult(late);
    private long? _lastCheckStart;

    /// <summary>Returns a recent result, or checks again. If the check fails or hangs, returns <c>late</c>.</summary>
    public async ValueTask<T> GetResultAsync()
    {
        Task<T> newest;
        lock (_lock)
        {
            var isStale = _lastCheckStart is null || time.GetElapsedTime(_lastCheckStart.Value) >= fresh;
            if (_newest.IsCompleted && isStale)
            {
                _lastCheckStart = time.GetTimestamp();
                _newest = Task.Run(CheckAsync);
            }

            newest = _newest;
        }

        if (!newest.IsCompleted)
        {
            using var deadline = new AnswerDeadline(MaxWait, time, CancellationToken.None);
            await ((Task)newest).WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return newest.IsCompletedSuccessfully ? await newest : late;
    }

    private async Task<T> CheckAsync()
    {
        using var deadline = new AnswerDeadline(CheckTimeout, time, CancellationToken.None);
        return await check(deadline.Token);
    }
}
