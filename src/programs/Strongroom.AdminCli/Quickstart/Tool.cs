using System.ComponentModel;
using System.Diagnostics;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>Runs a program, and shows the command as a person would type it.</summary>
internal static class Tool
{
    // Keeps a hung program from blocking quickstart. One second is usual, but a busy machine needs far longer.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    public static async Task<string> ShowAndRunAsync(string folder, string command, IReadOnlyDictionary<string, string> environment, CancellationToken cancel)
    {
        Screen.Command(command);
        return await RunAsync(folder, command, environment, cancel);
    }

    /// <summary>Runs a command in a folder, and returns what it wrote to standard output.</summary>
    /// <param name="command">Words, separated by spaces. A word <c>"$NAME"</c> is replaced by that variable.</param>
    /// <param name="environment">Variables that are added to those of this process. An empty value removes the variable.</param>
    /// <param name="program">The program's absolute path. Null: the command's first word is the program.</param>
    /// <exception cref="RefusalException">The program is not installed, took too long, or failed. If it failed, the message contains its output.</exception>
    public static async Task<string> RunAsync(
        string folder,
        string command,
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancel,
        string? program = null
    )
    {
        static bool IsVariable(string word) => word.StartsWith("\"$", StringComparison.Ordinal);
        var expanded = command.Split(' ').Select(word => IsVariable(word) ? environment[word[2..^1]] : word);
        string[] words = program is null ? [.. expanded] : [program, .. expanded];
        var start = CreateStartInfo(folder, words, environment);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(TimeLimit);
        try
        {
            var (exitCode, output, errors) = await ChildProcess.CaptureAsync(start, input: default, deadline.Token);
            if (exitCode != 0)
            {
                throw new RefusalException($"'{command}' failed with exit code {exitCode}:\n{output}{errors}".TrimEnd());
            }

            return output;
        }
        catch (Win32Exception error)
        {
            throw new RefusalException($"{words[0]} can't be run: {error.Message}", "./strongroom quickstart installs it on systems with apt-get.", error);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new RefusalException($"'{command}' did not end within {TimeLimit.TotalSeconds:0} s.");
        }
    }

    private static ProcessStartInfo CreateStartInfo(string folder, string[] words, IReadOnlyDictionary<string, string> environment)
    {
        // The other programs are on PATH. cloudhsm-cli is on PATH only after the user has sourced DIR/env.
        var start = new ProcessStartInfo(words[0] == "cloudhsm-cli" ? InstalledPrograms.CloudHsmCli : words[0], words[1..]) { WorkingDirectory = folder };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value.Length > 0 ? value : null; // null removes an inherited variable
        }

        return start;
    }
}
