namespace Strongroom.Hsm.Audit;

// Records whether the log's file was moved or truncated, or an fsync failed. Then nothing more is written, and the HSM must stop.
internal sealed class LogDamage(Action<string> notice)
{
    private readonly TaskCompletionSource<Exception> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the first damage is found.</summary>
    public Task<Exception> Found => _found.Task;

    public void Report(string damage)
    {
        if (_found.TrySetResult(new AuditFailedException(damage)))
        {
            notice($"audit: {damage}");
        }
    }

    /// <exception cref="AuditFailedException">There is damage.</exception>
    public void ThrowIfFound()
    {
        if (Found.IsCompleted)
        {
            throw new AuditFailedException(Found.Result.Message);
        }
    }
}
