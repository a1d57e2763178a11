namespace Strongroom.Deployment.Machines.Forks;

/// <summary>The side of a fork that only one machine has, and that an acceptance gives up.</summary>
/// <param name="findState">Asks that machine. Returns null if it does not answer.</param>
internal sealed class LostSide(Func<Task<MachineState?>> findState, TimeProvider time)
{
    private static readonly TimeSpan SavedWithin = TimeSpan.FromMinutes(2);

    /// <summary>Waits until the machine has a backup of its side, or has failed to make one.</summary>
    /// <returns>Its last report. Null if it has reported no commits of its own.</returns>
    public async Task<ForkReport?> AwaitBackupAsync(CancellationToken cancel)
    {
        ForkReport? fork = null;
        for (var poll = new PollTimer(SavedWithin, time); ; await poll.PauseAsync(cancel))
        {
            // A missing answer does not mean that the fork has ended. The machine may be busy with the backup.
            if (await findState() is { } state)
            {
                fork = state.Fork is { HasHistory: not false } ? state.Fork : null;
            }

            var isSaving = fork is { OwnBackup: null, HasFailed: false };
            if (!isSaving || poll.IsOver)
            {
                return fork;
            }
        }
    }
}
