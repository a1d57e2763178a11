using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Strongroom.Testing;

/// <summary>Runs <c>strongroom dev</c> on a free port. It ends and removes its data when it is disposed, or when the test's process ends.</summary>
public sealed class StrongroomProcess : IAsyncDisposable
{
    // Prints the variables in one line, and then waits until its input is closed.
    private const string Script = "printf 'variables %s\\n' \"$(env -0 | base64 -w 0)\"; exec cat >/dev/null";

    private Process? _process;

    private StrongroomProcess(Process process, Dictionary<string, string> variables)
    {
        _process = process;
        Variables = variables;
        Server = new StrongroomServer(new Uri(variables["AWS_ENDPOINT_URL_KMS"]));
    }

    public StrongroomServer Server { get; }

    /// <summary>The environment for programs that use it, with AWS_ENDPOINT_URL, STRONGROOM_PKCS11_MODULE, STRONGROOM_PIN and others.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; }

    /// <summary>Returns when the KMS and the HSM serve.</summary>
    /// <param name="options">More options of <c>strongroom dev</c>, such as --seed and its file.</param>
    /// <param name="program">The path of the program, or its name if it is on PATH.</param>
    /// <exception cref="InvalidOperationException">The program does not start. The message has its reason.</exception>
    public static async Task<StrongroomProcess> StartAsync(
        IEnumerable<string>? options = null,
        string program = "strongroom",
        CancellationToken cancel = default
    )
    {
        var process = Launch(program, options ?? []);
        try
        {
            var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
            while (await process.StandardOutput.ReadLineAsync(cancel).ConfigureAwait(false) is { } line)
            {
                if (line.Split(' ') is ["variables", var encoded])
                {
                    var variables = Encoding.UTF8.GetString(Convert.FromBase64String(encoded)); // NAME=VALUE\0…
                    var pairs = variables.TrimEnd('\0').Split('\0').Select(pair => pair.Split('=', 2));
                    return new StrongroomProcess(process, pairs.ToDictionary(pair => pair[0], pair => pair[^1]));
                }
            }

            throw new InvalidOperationException($"{program} dev did not start: {await errors.ConfigureAwait(false)}");
        }
        catch
        {
            process.StandardInput.Close();
            process.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var process = Interlocked.Exchange(ref _process, null);
        if (process is not null)
        {
            process.StandardInput.Close(); // This ends the script, and with it `strongroom dev`.
            await process.WaitForExitAsync().ConfigureAwait(false);
        }
    }

    private static Process Launch(string program, IEnumerable<string> options)
    {
        var start = new ProcessStartInfo(program, ["dev", .. options, "--", "sh", "-c", Script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["STRONGROOM_DEV_PORT"] = "0" }, // Any free port.
        };
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            throw new InvalidOperationException($"{program} can't be run. Install Strongroom, or pass the program's path. {error.Message}", error);
        }
    }
}
