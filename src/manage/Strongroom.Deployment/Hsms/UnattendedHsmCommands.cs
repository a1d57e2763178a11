using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Hsms;

/// <summary>Runs <c>strongroom-hsm</c> without input and output, to create HSMs.</summary>
public sealed class UnattendedHsmCommands : IHsmCommands
{
    public SecretSource Source => SecretSource.None;

    public async Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        var start = HsmProgram.StartInfo(takesPassphrase ? [.. arguments, "--passphrase-stdin"] : arguments);
        var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, cancel);
        if (exitCode != 0)
        {
            throw new RefusalException($"No HSM was made: {errors.Trim()}");
        }

        return true;
    }
}
