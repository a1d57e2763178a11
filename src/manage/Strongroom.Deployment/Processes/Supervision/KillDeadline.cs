namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>Decides when a restart kills an HSM that has not ended after SIGTERM.</summary>
/// <param name="isSilent">Whether the HSM had stopped answering before the signal.</param>
/// <param name="waitsForDisk">Whether the HSM waits for its disk at this moment.</param>
internal sealed class KillDeadline(bool isSilent, Func<bool> waitsForDisk, TimeProvider time)
{
    private readonly PollTimer _sinceSignal = new(TimeSpan.FromSeconds(25), time);
    private PollTimer _sinceDiskWait = new(SupervisedProcess.StopWithin, time);

    /// <summary>Whether to kill the HSM now. Call this several times a second. An HSM that had stopped answering has a
    /// shorter deadline. That deadline restarts while the HSM waits for its disk, because it may be writing its last
    /// records.</summary>
    public bool IsOver()
    {
        if (isSilent && waitsForDisk())
        {
            _sinceDiskWait = new(SupervisedProcess.StopWithin, time);
        }

        return _sinceSignal.IsOver || (isSilent && _sinceDiskWait.IsOver);
    }
}
