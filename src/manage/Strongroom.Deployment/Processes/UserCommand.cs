using System.Diagnostics;

namespace Strongroom.Deployment.Processes;

/// <summary>Runs a user's command with the variables of DIR/env and the standard streams of this process.</summary>
public static class UserCommand
{
    /// <param name="stop">Sends SIGTERM. The command still decides when it ends.</param>
    /// <returns>The exit code as a shell reports it.</returns>
    public static async Task<int> RunAsync(Layout layout, IEnumerable<string> words, CancellationToken stop)
    {
        using var process = Process.Start("/bin/bash", ["-c", ". \"$1\" && shift && exec \"$@\"", "strongroom dev", layout.EnvironmentFile, .. words]);
        using var handle = ProcessHandle.Open(process.Id);
        await using var stopping = stop.Register(() => handle?.AskToEnd());
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }
}
