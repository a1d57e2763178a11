namespace Strongroom.Client.Threading;

/// <summary>
/// Like the statement <c>lock</c>, but <see cref="Thread.Interrupt"/> takes effect only at the thread's next wait. A caller that does work for
/// other callers must finish it.
/// </summary>
internal readonly ref struct FirmLock
{
    private readonly object _monitor;

    public FirmLock(object monitor)
    {
        _monitor = monitor;
        var isInterrupted = false;
        while (true) // Repeats only if an interrupt has ended the wait.
        {
            try
            {
                Monitor.Enter(monitor);
                if (isInterrupted)
                {
                    Thread.CurrentThread.Interrupt(); // Passes the caught interrupt on to the thread's next wait.
                }

                return;
            }
            catch (ThreadInterruptedException)
            {
                isInterrupted = true;
            }
        }
    }

    public void Dispose() => Monitor.Exit(_monitor);
}
