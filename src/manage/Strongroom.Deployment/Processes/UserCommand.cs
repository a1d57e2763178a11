using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>Runs a user's command with the variables of DIR/env and the standard streams of this process.</summary>
public static class UserCommand
{
    /// <param name="stop">Sends SIGTERM. The command still decides when it ends.</param>
    /// <returns>The exit code as a shell reports it.</returns>
    public static Task<int> RunAsync(Layout layout, IEnumerable<string> words, CancellationToken stop) =>
        Task.Factory.StartNew(() => Run(layout, words, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // Blocks until the command ends. With --pdeathsig, the command gets SIGTERM as soon as the thread that started it
    // ends, so that thread must stay alive.
    private static int Run(Layout layout, IEnumerable<string> words, CancellationToken stop)
    {
        const string LoadEnvironmentAndRun = ". \"$1\" && shift && exec \"$@\"";
        string[] endWithParent = SystemPrograms.FindSetpriv() is { } setpriv ? [setpriv, "--pdeathsig", "TERM"] : [];
        string[] shell = ["/bin/bash", "-c", LoadEnvironmentAndRun, "strongroom dev", layout.EnvironmentFile];
        string[] command = [.. endWithParent, .. shell, .. words];
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..]))!;
        using var handle = ProcessHandle.Open(process.Id);
        using var stopping = stop.Register(() => handle?.AskToEnd());
        process.WaitForExit();
        return process.ExitCode;
    }
}
