namespace Strongroom.Deployment.Procedures;

/// <summary>Waits for a condition. It is tested at least once, and once more after each pause.</summary>
internal static class Polling
{
    /// <returns>The last value. It is not the wanted one if the time is over first.</returns>
    public static async Task<T> ReadUntilAsync<T>(this PollTimer poll, Func<Task<T>> read, Func<T, bool> isWanted, CancellationToken cancel)
    {
        while (true)
        {
            var value = await read();
            if (isWanted(value) || poll.IsOver)
            {
                return value;
            }

            await poll.PauseAsync(cancel);
        }
    }

    /// <returns>False if the time is over first.</returns>
    public static Task<bool> WaitUntilAsync(this PollTimer poll, Func<Task<bool>> condition, CancellationToken cancel) =>
        poll.ReadUntilAsync(condition, isMet => isMet, cancel);

    /// <returns>False if the time is over first.</returns>
    public static Task<bool> WaitUntilAsync(this PollTimer poll, Func<bool> condition, CancellationToken cancel) =>
        poll.WaitUntilAsync(() => Task.FromResult(condition()), cancel);
}
