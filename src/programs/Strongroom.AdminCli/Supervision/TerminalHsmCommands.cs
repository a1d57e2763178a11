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

    /// <summary>Runs in place of the HSM's program. Only tests set it, because their HSMs run in their own process.</summary>
    public static IHsmCommands? Simulated { get; set; }

    public SecretSource Source
    {
        get
        {
            if (passphraseFile is not null)
            {
                return SecretSource.File;
            }

            if (!Console.IsInputRedirected)
            {
                return SecretSource.Terminal;
            }

            return new FileInfo("/proc/self/fd/0").LinkTarget == "/dev/null" ? SecretSource.None : SecretSource.Pipe;
        }
    }

    public async Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        await RunForExitCodeAsync(arguments, takesPassphrase, cancel) == 0;

    // Secrets in a pipe can be read only once. So with a pipe, all steps run in one process, which remembers them.
    public Task<int> ProvisionAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        if (takesPassphrase && Source == SecretSource.Pipe && Simulated is null)
        {
            _provision ??= new ProvisionProcess();
            return _provision.RunAsync([.. arguments, "--passphrase-stdin"], cancel);
        }

        return RunForExitCodeAsync(arguments, takesPassphrase, cancel);
    }

    public void ForgetSecrets() => Interlocked.Exchange(ref _provision, null)?.Dispose();

    private async Task<int> RunForExitCodeAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        if (Simulated is { } simulated)
        {
            return await simulated.ProvisionAsync(arguments, takesPassphrase, cancel);
        }

        var readsPipe = takesPassphrase && Console.IsInputRedirected;
        var withoutFile = readsPipe ? [.. arguments, "--passphrase-stdin"] : arguments;
        var start = takesPassphrase && passphraseFile is not null ? StartInfoWithPassphrase(arguments, passphraseFile) : HsmProgram.StartInfo(withoutFile);

        // A cancellation must not kill the program. Ctrl-C reaches it too, and it may have to restore the terminal.
        return (await Process.RunAsync(start, CancellationToken.None).WaitAsync(cancel)).ExitCode;
    }

    /// <summary>
    /// Prepares to run strongroom-hsm with the file as its standard input. Bash opens the file, so this process never
    /// has the passphrase. `unseal` gets --unattended, so that a wrong passphrase does not count towards zeroizing.
    /// </summary>
    public static ProcessStartInfo StartInfoWithPassphrase(IEnumerable<string> arguments, string passphraseFile)
    {
        var start = HsmProgram.StartInfo([]);
        var program = start.FileName;
        start.FileName = "bash";
        // The script starts the program through env, which removes the variables that bash has added.
        // env would take a program path with "=" for a variable, so such a path is started through `nice -n 0`.
        const string Script =
            """file=$1; shift; set -- "$0" "$@"; case $1 in *=*) set -- nice -n 0 "$@" ;; esac; exec env -u PWD -u OLDPWD -u SHLVL -u _ "$@" --passphrase-stdin <"$file" """;
        string[] unattended = arguments.First() == "unseal" ? ["--unattended"] : [];
        Array.ForEach(["-c", Script, program, passphraseFile, .. arguments, .. unattended], start.ArgumentList.Add);

        return start;
    }
}
