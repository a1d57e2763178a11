using System.Collections;
using System.IO.Pipes;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Strongroom.AdminCli.Supervision;
using Strongroom.Aws.Records;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Gives a story the working directory, the environment and the standard streams of this process. Disposing it puts them back.</summary>
internal sealed partial class StoryProcess : IDisposable
{
    private static readonly string[] Streams = ["In", "Out", "Err"];

    // A developer's shell may name a real deployment or a real account.
    private static readonly string[] Foreign = ["AWS_", "STRONGROOM_", "ETCDCTL_", "VAULT_"];

    private readonly Dictionary<string, string> _environment = ReadEnvironment();
    private readonly string _directory = Environment.CurrentDirectory;
    private readonly (TextReader In, TextWriter Out, TextWriter Error) _console = (Console.In, Console.Out, Console.Error);
    private readonly int _input = dup(0);

    public StoryProcess(string folder, IReadOnlyDictionary<string, string> variables)
    {
        SetEnvironment(_environment.Where(one => !Foreign.Any(prefix => one.Key.StartsWith(prefix, StringComparison.Ordinal))).Concat(variables));
        Environment.SetEnvironmentVariable("PWD", folder);
        Environment.CurrentDirectory = folder;
        Console.SetOut(CommandOutput.Out);
        Console.SetError(CommandOutput.Error);
        Array.ForEach(Streams, stream => SetRedirected(stream, true));
    }

    public static Dictionary<string, string> ReadEnvironment() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(one => $"{one.Key}", one => $"{one.Value}");

    public static void SetEnvironment(IEnumerable<KeyValuePair<string, string>> variables)
    {
        foreach (var name in ReadEnvironment().Keys.Except(variables.Select(variable => variable.Key)))
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        foreach (var (name, value) in variables)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }

    /// <summary>Makes a new pipe the standard input, and returns its writing end.</summary>
    public static Stream OpenInput(string text)
    {
        var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        Assert.Equal(0, dup2((int)pipe.ClientSafePipeHandle.DangerousGetHandle(), 0));
        pipe.Write(Encoding.UTF8.GetBytes(text));
        return pipe;
    }

    /// <param name="lines">The answers to the next command's questions. Null: it has no terminal.</param>
    public static void SetTerminal(string? lines)
    {
        Console.SetIn(new StringReader(lines ?? ""));
        SetRedirected("In", lines is null);
    }

    public void Dispose()
    {
        Requester.OfProcess = null;
        TerminalHsmCommands.Simulated = null;
        _ = dup2(_input, 0);
        _ = close(_input);
        Array.ForEach(Streams, stream => SetRedirected(stream, null));
        Console.SetIn(_console.In);
        Console.SetOut(_console.Out);
        Console.SetError(_console.Error);
        Environment.CurrentDirectory = _directory;
        SetEnvironment(_environment);
    }

    // Console remembers whether a stream is a terminal, and has no public way to change that. After null, it looks again.
    private static void SetRedirected(string stream, bool? isRedirected) =>
        typeof(Console)
            .GetField($"_isStd{stream}Redirected", BindingFlags.NonPublic | BindingFlags.Static)!
            .SetValue(null, isRedirected is { } value ? new StrongBox<bool>(value) : null);

    [LibraryImport("libc")]
    private static partial int dup(int file);

    [LibraryImport("libc")]
    private static partial int dup2(int file, int target);

    [LibraryImport("libc")]
    private static partial int close(int file);
}
