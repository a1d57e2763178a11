using System.ComponentModel;
using System.Diagnostics;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Test-starts an installed program. A supervisor that restarts into a damaged program ends, and nothing is left to report that.</summary>
internal static class ProgramTrial
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);

    /// <exception cref="RefusalException">The program does not print its version.</exception>
    public static async Task RequireStartsAsync(string program, CancellationToken cancel)
    {
        if (await FindFaultAsync(program, cancel) is { } fault)
        {
            throw new RefusalException($"The installed program {program} does not start: {fault.TrimEnd('.')}.", "Install it again.");
        }
    }

    private static async Task<string?> FindFaultAsync(string program, CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(AnswerWithin, cancel);
        try
        {
            var start = new ProcessStartInfo(program, ["--version"]) { WorkingDirectory = "/" };
            var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, deadline.Token);
            return exitCode == 0 ? null : $"it ended with exit code {exitCode}. {errors.Trim().Split('\n')[0]}".TrimEnd();
        }
        catch (Win32Exception failed)
        {
            return new Win32Exception(failed.NativeErrorCode).Message;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"it did not answer within {AnswerWithin.TotalSeconds:0} s";
        }
    }
}
