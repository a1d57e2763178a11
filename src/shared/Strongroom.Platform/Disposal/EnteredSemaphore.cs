namespace Strongroom.Files;

/// <summary>Releases a semaphore at the end of a <c>using</c> block. The caller has already waited for it.</summary>
public readonly struct EnteredSemaphore(SemaphoreSlim semaphore) : IDisposable
{
    public void Dispose() => semaphore.Release();
}
