using System.ComponentModel;
using System.Diagnostics;

namespace Strongroom.Files;

/// <summary>Starts other programs. Pass secrets on standard input or an inherited descriptor, because every user can read a program's arguments.</summary>
/// <remarks>All methods throw <see cref="Win32Exception"/> if the program can't be started.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ChildProcess
{
    /// <summary>Starts a program that the caller talks to, or supervises. Disposing the result does not end the program.</summary>
    public static Process Start(ProcessStartInfo start) => Process.Start(start)!;

    /// <summary>Runs a program with the standard streams of this process, and returns its exit code.</summary>
    /// <remarks>A cancellation ends only the wait. Ctrl-C also reaches the program, which may have to restore the terminal.</remarks>
    public static async Task<int> RunAsync(ProcessStartInfo start, CancellationToken cancel)
    {
        using var process = Start(start);
        await process.WaitForExitAsync(cancel).ConfigureAwait(false);
        return process.ExitCode;
    }

    /// <summary>Runs a program with the given standard input, and returns what it has written. A cancellation kills the program and its children.</summary>
    public static Task<(int ExitCode, string Output, string Errors)> CaptureAsync(ProcessStartInfo start, ReadOnlyMemory<byte> input, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(start);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        return RunRedirectedAsync(start, input, cancel);
    }

    /// <summary>Like <see cref="CaptureAsync"/>, but the program has the standard input and output of this process.</summary>
    public static async Task<(int ExitCode, string Errors)> CaptureErrorsAsync(ProcessStartInfo start, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(start);
        var (exitCode, _, errors) = await RunRedirectedAsync(start, input: default, cancel).ConfigureAwait(false);
        return (exitCode, errors);
    }

    private static async Task<(int ExitCode, string Output, string Errors)> RunRedirectedAsync(
        ProcessStartInfo start,
        ReadOnlyMemory<byte> input,
        CancellationToken cancel
    )
    {
        start.RedirectStandardError = true;
        using var process = Start(start);
        try
        {
            // Read before writing, because a program blocks when one of its pipes is full.
            var output = start.RedirectStandardOutput ? process.StandardOutput.ReadToEndAsync(cancel) : Task.FromResult("");
            var errors = process.StandardError.ReadToEndAsync(cancel);
            if (start.RedirectStandardInput)
            {
                await WriteInputAsync(process, input, cancel).ConfigureAwait(false);
            }

            await process.WaitForExitAsync(cancel).ConfigureAwait(false);
            return (process.ExitCode, await output.ConfigureAwait(false), await errors.ConfigureAwait(false));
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
