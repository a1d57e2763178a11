using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Strongroom.Tests;

/// <summary>Waits for the actions of other threads and processes. The time limit only ends a test that hangs.</summary>
internal static class Waiting
{
    /// <summary>Far longer than anything takes on a busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private const double MaxPauseMilliseconds = 100,
        MaxRestMilliseconds = 1000;

    /// <summary>Polls until the condition is true, and blocks the thread meanwhile.</summary>
    public static void Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "", TimeSpan? within = null)
    {
        var began = Stopwatch.GetTimestamp();
        for (var polled = began; !condition(); polled = Stopwatch.GetTimestamp())
        {
#pragma warning disable RS0030 // This is the pause between two polls.
            Thread.Sleep(NextPause(began, polled, within ?? Limit, () => what));
#pragma warning restore RS0030
        }
    }

    /// <summary>Polls until the condition is true.</summary>
    public static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(() => Task.FromResult(condition()), what);

    /// <inheritdoc cref="UntilAsync(Func{bool}, string)"/>
    public static Task UntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        ForAsync(condition, isTrue => isTrue, _ => what);

    /// <summary>Reads a value again and again, and returns the first one that is wanted.</summary>
    /// <param name="read">Reads the value.</param>
    /// <param name="isWanted">Whether the wait is over.</param>
    /// <param name="describe">Describes the last value if the test fails. Null: its own text.</param>
    public static async Task<T> ForAsync<T>(Func<Task<T>> read, Func<T, bool> isWanted, Func<T, string>? describe = null)
    {
        for (var began = Stopwatch.GetTimestamp(); ; )
        {
            var polled = Stopwatch.GetTimestamp();
            var value = await read();
            if (isWanted(value))
            {
                return value;
            }

#pragma warning disable RS0030 // This is the pause between two polls.
            await Task.Delay(NextPause(began, polled, Limit, () => describe?.Invoke(value) ?? $"{value}"), TestContext.Current.CancellationToken);
#pragma warning restore RS0030
        }
    }

    /// <summary>Ends only when it is cancelled, like a peer that never answers.</summary>
    public static Task ForeverAsync(CancellationToken cancel) => new TaskCompletionSource().Task.WaitAsync(cancel);

    /// <summary>Waits until a change of a file gets a later timestamp than all earlier changes. The kernel's clock for files moves in steps.</summary>
    public static async Task UntilFileTimeMovesAsync()
    {
        var probe = Path.GetTempFileName();
        var before = File.GetLastWriteTimeUtc(probe);

        // Linux 6.13 and later give a finer timestamp to a file whose timestamp was read. So each poll uses a new file.
        await UntilAsync(() =>
        {
            File.Delete(probe);
            probe = Path.GetTempFileName();
            return File.GetLastWriteTimeUtc(probe) > before;
        });
        File.Delete(probe);
    }

    // The pauses grow with the time that has passed, so a short wait ends quickly and a long one needs little work. A poll that starts a program
    // would use the cores that the awaited work needs. So in a long wait, the pause is also twice as long as the poll.
    private static TimeSpan NextPause(long began, long polled, TimeSpan limit, Func<string> describe)
    {
        var waited = Stopwatch.GetElapsedTime(began);
        if (waited > limit)
        {
            Assert.Fail($"not within {limit.TotalSeconds} s: {describe()}");
        }

        var longest = Math.Clamp(2 * Stopwatch.GetElapsedTime(polled).TotalMilliseconds, MaxPauseMilliseconds, MaxRestMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Clamp(waited.TotalMilliseconds / 5, 2, longest));
    }
}
