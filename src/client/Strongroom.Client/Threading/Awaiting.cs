using System.Runtime.CompilerServices;

namespace Strongroom.Client.Threading;

/// <summary>Like <c>ConfigureAwait(false)</c>, except that work on <see cref="OwnThreads"/> continues there.</summary>
internal static class Awaiting
{
    public static ConfiguredTaskAwaitable InContext(this Task task) => task.ConfigureAwait(OwnThreads.AreCurrent);

    public static ConfiguredTaskAwaitable<T> InContext<T>(this Task<T> task) => task.ConfigureAwait(OwnThreads.AreCurrent);

    public static ConfiguredValueTaskAwaitable InContext(this ValueTask task) => task.ConfigureAwait(OwnThreads.AreCurrent);

    public static ConfiguredValueTaskAwaitable<T> InContext<T>(this ValueTask<T> task) => task.ConfigureAwait(OwnThreads.AreCurrent);

    /// <summary>Like <see cref="InContext(Task)"/>, but does not throw if the task fails or is cancelled.</summary>
    public static ConfiguredTaskAwaitable InContextQuietly(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | (OwnThreads.AreCurrent ? ConfigureAwaitOptions.ContinueOnCapturedContext : 0));
}
