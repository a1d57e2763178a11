using System.Runtime.InteropServices;

namespace Strongroom.Deployment.Procedures;

/// <summary>Delays Ctrl-C, SIGTERM and SIGHUP while a short step runs. The signal ends the process when the step is over.</summary>
internal static class Uninterrupted
{
    /// <param name="step">Must have its own deadline, because only SIGKILL and SIGQUIT can end it.</param>
    public static async Task RunAsync(Func<Task> step)
    {
        var stepEnded = new TaskCompletionSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Delay);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Delay);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Delay);
        try
        {
            await step();
        }
        finally
        {
            stepEnded.SetResult();
        }

        // The runtime calls this on another thread, and ends the process when it returns.
        void Delay(PosixSignalContext context) => stepEnded.Task.Wait();
    }
}
