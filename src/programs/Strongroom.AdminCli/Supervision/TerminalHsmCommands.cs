using System.Diagnostics;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// Runs a command of <c>strongroom-hsm</c> that takes a passphrase. The passphrase goes from the terminal, or from the pipe on standard input, directly to that
/// process. This process passes on the file descriptors and never reads them.
/// </summary>
/// <param name="passphraseFile">A file whose first line is the passphrase. Null: the passphrase is typed, or comes from standard input.</param>
internal sealed class TerminalHsmCommands(string? passphraseFile = null) : IHsmCommands
{
    // Standard input belongs to the whole process, and so does its reader.
    private static ProvisionProcess? _provision;

    public SecretSource Source =>
        passphraseFile is not null ? SecretSource.File
        : !Console.IsInputRedirected ? SecretSource.Terminal
        : new FileInfo("/proc/self/fd/0").LinkTarget == "/dev/null" ? SecretSource.None
        : SecretSource.Pipe;

    public async Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        await RunForCodeAsync(arguments, takesPassphrase, cancel) == 0;

    public Task<int> ProvisionAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        takesPassphrase && Source == SecretSource.Pipe
            ? (_provision ??= new()).RunAsync([.. arguments, "--passphrase-stdin"], cancel)
            : RunForCodeAsync(arguments, takesPassphrase, cancel);

    public void ForgetSecrets() => Interlocked.Exchange(ref _provision, null)?.Dispose();

    private async Task<int> RunForCodeAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        var start =
            takesPassphrase && passphraseFile is not null
                ? FromFile(arguments, passphraseFile)
                : HsmProgram.StartInfo(takesPassphrase && Console.IsInputRedirected ? [.. arguments, "--passphrase-stdin"] : arguments);
        using var process = Process.Start(start) ?? throw new RefusalException($"{start.FileName} could not be started.");
        await process.WaitForExitAsync(cancel);
        return process.ExitCode;
    }

    /// <summary>
    /// Uses a shell that connects the file to the HSM's program, so that the passphrase is never in this process. A stored passphrase is not a
    /// person's guess, so it never counts towards zeroizing.
    /// </summary>
    public static ProcessStartInfo FromFile(IEnumerable<string> arguments, string passphraseFile)
    {
        var start = HsmProgram.StartInfo([]);
        var program = start.FileName;
        start.FileName = "bash";
        foreach (
            var word in (string[])
                [
                    "-c",
                    """file=$1; shift; exec env -u PWD -u OLDPWD -u SHLVL -u _ "$0" "$@" --passphrase-stdin <"$file" """,
                    program,
                    passphraseFile,
                    .. arguments,
                    .. arguments.First() == "unseal" ? ["--unattended"] : Array.Empty<string>(),
                ]
        )
        {
            start.ArgumentList.Add(word);
        }

        return start;
    }
}
