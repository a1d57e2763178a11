using System.Collections.Concurrent;
using System.CommandLine;
using System.Text;
using System.Text.Json;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>
/// Every command of the tree with valid arguments, so that a test can make one of them invalid at a time. The commands run in this process, against a real HSM.
/// </summary>
internal sealed class CommandWalk(IReadOnlyDictionary<string, string> samples)
{
    // Trees are reused: the commands share their options, and each option keeps a list of all its commands. So every further tree takes longer to make.
    private static readonly ConcurrentBag<Tree> Idle = [];

    /// <summary>All commands as they are typed: "key wrap aes-gcm".</summary>
    public static IReadOnlyList<(string Name, Command Command)> All { get; } = [.. Leaves(new Tree().Root, "").Where(leaf => leaf.Name != "interactive")];

    /// <summary>The command line of a command, with a value for each required option.</summary>
    /// <param name="name">the command</param>
    /// <param name="command">its options</param>
    /// <param name="without">an option to leave out</param>
    /// <param name="with">options and values that replace the usual ones</param>
    public string[] Words(string name, Command command, Option? without = null, params (string Option, string Value)[] with) =>
        [
            .. name.Split(' '),
            .. Options(command)
                .Where(option => option != without && with.All(other => other.Option != option.Name) && (option.Required || IsNeeded(name, option)))
                .SelectMany(option => option.ValueType == typeof(bool) ? [option.Name] : new[] { option.Name, SampleOf(name, option) }),
            .. with.SelectMany(other => new[] { other.Option, other.Value }),
        ];

    /// <summary>The options that the command itself has.</summary>
    public static IEnumerable<Option> Options(Command command) => command.Options.Where(option => !option.Recursive);

    /// <summary>Runs a command line.</summary>
    /// <returns>exit status and what was printed</returns>
    public static async Task<(int Status, string Output)> RunAsync(IReadOnlyDictionary<string, string> environment, params string[] words)
    {
        var tree = Idle.TryTake(out var idle) ? idle : new Tree();
        var finished = await tree.RunAsync(environment, words);
        Idle.Add(tree);
        return finished;
    }

    /// <summary>Runs a command line that must be refused as AWS's tool refuses: one JSON object, error_code 1, exit status 1.</summary>
    /// <returns>the message</returns>
    public static async Task<string> RefusedAsync(IReadOnlyDictionary<string, string> environment, params string[] words)
    {
        var (status, output) = await RunAsync(environment, words);
        Assert.True(status == 1, $"exit status {status}: {string.Join(' ', words)}\n{output}");
        var answer = JsonElement.Parse(output);
        Assert.Equal(["error_code", "data"], answer.EnumerateObject().Select(member => member.Name));
        Assert.Equal(1, answer.GetProperty("error_code").GetInt32());
        var message = answer.GetProperty("data").GetString()!;
        Assert.False(string.IsNullOrWhiteSpace(message), string.Join(' ', words));
        return message;
    }

    private static IEnumerable<(string Name, Command Command)> Leaves(Command command, string name)
    {
        if (command is not RootCommand && command.Action is not null)
        {
            yield return (name, command);
        }

        foreach (var leaf in command.Subcommands.SelectMany(child => Leaves(child, $"{name} {child.Name}".Trim())))
        {
            yield return leaf;
        }
    }

    // Options that are not required by themselves, but one of a group must be given.
    private static bool IsNeeded(string name, Option option) =>
        (name, option.Name) switch
        {
            (_, "--data" or "--signature" or "--password" or "--activation-code" or "--passphrase") => true,
            ("key attest", "--filter" or "--path") => true,
            ("key export", "--recipient") => true,
            ("cluster setting set", "--pkcs1-decryption") => true,
            _ => false,
        };

    private string SampleOf(string name, Option option) =>
        samples.GetValueOrDefault($"{name} {option.Name}")
        ?? samples.GetValueOrDefault(option.Name)
        ?? option.GetCompletions(System.CommandLine.Completions.CompletionContext.Empty).FirstOrDefault()?.Label
        ?? (option.ValueType == typeof(string) || option.ValueType == typeof(string[]) ? "x" : "1");

    /// <summary>The program's commands, for one run at a time.</summary>
    private sealed class Tree : IAsyncDisposable
    {
        private readonly StringBuilder _output = new();
        private readonly CommandShell _shell;
        private IReadOnlyDictionary<string, string> _environment = new Dictionary<string, string>();

        public Tree()
        {
            _shell = new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), new StringWriter(_output), name =>
                _environment.GetValueOrDefault(name)
            );
            Root = CommandTree.Create(_shell);
        }

        public RootCommand Root { get; }

        public async Task<(int Status, string Output)> RunAsync(IReadOnlyDictionary<string, string> environment, string[] words)
        {
            _environment = environment;
            _output.Clear();
            await using (this)
            {
                return (await CommandLineRun.RunAsync(Root, _shell, words), _output.ToString());
            }
        }

        /// <summary>Ends logins and connections; the tree can be used again.</summary>
        public ValueTask DisposeAsync() => _shell.DisposeAsync();
    }
}
