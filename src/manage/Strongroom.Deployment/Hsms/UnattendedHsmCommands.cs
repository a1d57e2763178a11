using System.Diagnostics;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Hsms;

/// <summary>Runs <c>strongroom-hsm</c> without input and output, to create HSMs.</summary>
public sealed class UnattendedHsmCommands : IHsmCommands
{
    public SecretSource Source => SecretSource.None;

    public async Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        var start = HsmProgram.StartInfo(takesPassphrase ? [.. arguments, "--passphrase-stdin"] : arguments);
        (start.RedirectStandardInput, start.RedirectStandardOutput, start.RedirectStandardError) = (true, true, true);
        using var process = Process.Start(start) ?? throw new RefusalException($"{start.FileName} could not be started.");
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync(cancel);
        var errors = await HsmProgram.WaitOrEndAsync(process, cancel);
        await output;
        return process.ExitCode == 0 ? true : throw new RefusalException($"No HSM was made: {errors.Trim()}");
    }
}
