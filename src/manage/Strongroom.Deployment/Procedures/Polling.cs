namespace Strongroom.Deployment.Procedures;

/// <summary>Waits for a condition. It is tested at least once, and once more after each pause.</summary>
internal static class Polling
{
    /// <returns>False if the time is over first.</returns>
    public static async Task<bool> WaitUntilAsync(this PollTimer poll, Func<Task<bool>> condition, CancellationToken cancel)
    {
        while (!await condition())
        {
            if (poll.IsOver)
            {
                return false;
            }

            await poll.PauseAsync(cancel);
        }

        return true;
    }

    /// <returns>False if the time is over first.</returns>
    public static Task<bool> WaitUntilAsync(this PollTimer poll, Func<bool> condition, CancellationToken cancel) =>
        poll.WaitUntilAsync(() => Task.FromResult(condition()), cancel);
}
