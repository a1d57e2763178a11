using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Supervision;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// Runs a command of <c>strongroom-hsm</c> that takes a passphrase. The passphrase goes from the terminal, or from the pipe on standard input, directly to that
/// process. This process passes on the file descriptors and never reads them.
/// </summary>
internal static class HsmCommand
{
    /// <param name="arguments">The command and its arguments.</param>
    /// <param name="takesPassphrase">Whether the command asks for a passphrase.</param>
    /// <param name="passphraseFile">A file whose first line is the passphrase. Null: the passphrase is typed, or
    /// comes from this process's standard input.</param>
    /// <returns>Whether the command succeeded. If it failed, it has written the reason to standard error.</returns>
    public static async Task<bool> RunAsync(IEnumerable<string> arguments, bool takesPassphrase, CancellationToken cancel, string? passphraseFile = null)
    {
        var start =
            takesPassphrase && passphraseFile is not null
                ? FromFile(arguments, passphraseFile)
                : HsmProgram.StartInfo(takesPassphrase && Console.IsInputRedirected ? [.. arguments, "--passphrase-stdin"] : arguments);
        using var process = Process.Start(start) ?? throw new RefusalException($"{start.FileName} could not be started.");
        await process.WaitForExitAsync(cancel);
        return process.ExitCode == 0;
    }

    /// <summary>Like <see cref="RunAsync"/>, but the lines that the command reads from a pipe stay there (<see cref="PipedInput"/>).</summary>
    public static Task<bool> PeekAsync(IEnumerable<string> arguments, bool takesPassphrase, string? passphraseFile, CancellationToken cancel) =>
        takesPassphrase && passphraseFile is null
            ? PipedInput.PeekAsync(() => RunAsync(arguments, takesPassphrase, cancel))
            : RunAsync(arguments, takesPassphrase, cancel, passphraseFile);

    /// <summary>Runs the command that creates an HSM, in the same way as <see cref="PeekAsync"/>.</summary>
    public static Task CreateAsync(IEnumerable<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        CreateAsync(arguments, takesPassphrase, passphraseFile: null, cancel);

    /// <summary>Runs the command that creates an HSM. The passphrase can come from a file.</summary>
    public static async Task CreateAsync(IEnumerable<string> arguments, bool takesPassphrase, string? passphraseFile, CancellationToken cancel)
    {
        if (!await PeekAsync(arguments, takesPassphrase, passphraseFile, cancel))
        {
            throw new RefusalException("No HSM was made; the lines above say why.", "Nothing was changed. Repeat the command.");
        }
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
