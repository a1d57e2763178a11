using System.ComponentModel;
using System.Diagnostics;

namespace Strongroom.Files;

/// <summary>Runs a program that gets a secret, or that has a time limit. Pass secrets on standard input, because every user can read a program's arguments.</summary>
/// <remarks>
/// The method RunAndCaptureTextAsync of <see cref="Process"/> can't write to the program. After a cancellation, it leaves the program's
/// children running, and does not always throw.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ChildProcess
{
    /// <summary>Runs a program with the given standard input, and returns what it has written. A cancellation kills the program and its children.</summary>
    /// <exception cref="Win32Exception">The program can't be started.</exception>
    public static async Task<(int ExitCode, string Output, string Errors)> CaptureAsync(
        ProcessStartInfo start,
        ReadOnlyMemory<byte> input,
        CancellationToken cancel
    )
    {
        ArgumentNullException.ThrowIfNull(start);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        try
        {
            // Read before writing, because a program blocks when one of its pipes is full.
            var reading = process.ReadAllTextAsync(cancel);
            await WriteInputAsync(process, input, cancel).ConfigureAwait(false);
            var (output, errors) = await reading.ConfigureAwait(false);
            await process.WaitForExitAsync(cancel).ConfigureAwait(false);
            return (process.ExitCode, output, errors);
        }
        catch (OperationCanceledException)
        {
            await KillAsync(process).ConfigureAwait(false);
            throw;
        }
    }

    private static async Task WriteInputAsync(Process process, ReadOnlyMemory<byte> input, CancellationToken cancel)
    {
        try
        {
            // The writer would keep a copy of a secret in its buffer, so use the pipe directly.
            await process.StandardInput.BaseStream.WriteAsync(input, cancel).ConfigureAwait(false);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program has ended before it read its input. Its exit code and message say why.
        }
    }

    private static async Task KillAsync(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (AggregateException)
        {
            // A program that has changed its user, as sudo does, can't be killed.
        }
    }
}
