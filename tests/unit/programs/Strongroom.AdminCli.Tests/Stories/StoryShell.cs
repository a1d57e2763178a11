using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Procedures;
using Strongroom.Aws.Records;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Runs the steps of a story in a new folder. <c>strongroom</c>, the HSMs and the servers run in this process.</summary>
internal sealed class StoryShell(IReadOnlyDictionary<string, string> variables) : IAsyncDisposable
{
    private const string Until = "until ",
        InBackground = " &";
    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<string> _log = [];
    private readonly Dictionary<string, TestMachine> _machines = [];
    private (Task Run, CommandOutput Output, Stream Input, CancellationTokenSource Interrupt)? _background;

    public string Folder => _folder.Path;

    /// <summary>The environment at the end of the story.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; private set; } = variables;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task RunAsync(string story)
    {
        using var process = new StoryProcess(Folder, Variables);
        TerminalHsmCommands.Simulated = new TestMachine(Folder, LogOf)
        {
            Secrets = _ => File.Exists(_folder["hsm-input"]) ? File.ReadAllText(_folder["hsm-input"]) : "",
        };
        try
        {
            foreach (var step in Story.Read(story))
            {
                var output = await RunStepAsync(step);
                if (step.FindFault(output) is { } fault)
                {
                    Assert.Fail($"{Describe(step, output, fault)}\nThe last lines of the logs:\n{string.Join('\n', _log.TakeLast(20))}");
                }
            }

            Variables = StoryProcess.ReadEnvironment();
        }
        finally
        {
            await EndBackgroundAsync(isInterrupted: true)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_machines.Values.Select(machine => machine.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private static string Describe(StoryStep step, CommandOutput output, string? fault) => $"{step.Place}: {fault}\n$ {step.Command}\n{output}";

    // `export` and `.` change the environment of the later steps.
    private static async Task<int> RunInShellAsync(string command, string input)
    {
        var changesEnvironment = command.Split(' ')[0] is "export" or "." or "unset";
        var start = new ProcessStartInfo("sh", ["-c", changesEnvironment ? $"{command} && env -0" : command]);
        var (code, output, errors) = await Files.ChildProcess.CaptureAsync(start, Encoding.UTF8.GetBytes(input), Cancel);
        if (changesEnvironment && code == 0)
        {
            StoryProcess.SetEnvironment(
                output
                    .Split('\0', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => line.Split('=', 2))
                    .Select(pair => KeyValuePair.Create(pair[0], pair[1]))
            );
            return 0;
        }

        await Console.Out.WriteAsync(output);
        await Console.Error.WriteAsync(errors);
        return code;
    }

    private SiteLog LogOf(string source) => new(source, _log);

    private async Task<CommandOutput> RunStepAsync(StoryStep step)
    {
        if (step.Command.StartsWith(Until, StringComparison.Ordinal))
        {
            var repeated = step with { Command = step.Command[Until.Length..] };
            return await Waiting.ForAsync(
                () => RunStepAsync(repeated),
                output => step.FindFault(output) is null,
                output => Describe(step, output, step.FindFault(output))
            );
        }

        if (step.Command.EndsWith(InBackground, StringComparison.Ordinal))
        {
            return await StartBackgroundAsync(step);
        }

        switch (step.Command.Split(' '))
        {
            case ["wait"]:
                var ended = _background!.Value;
                await ended.Input.WriteAsync(Encoding.UTF8.GetBytes(step.PipedInput), Cancel);
                await EndBackgroundAsync(isInterrupted: false);
                return ended.Output;
            case ["machine", var name]:
                await UseMachineAsync(name);
                return new();
            case ["power-off", var name]:
                await _machines[name].DisposeAsync();
                return new();
            default:
                return await RunForegroundAsync(step);
        }
    }

    private async Task UseMachineAsync(string name)
    {
        _machines.TryAdd(name, new(_folder[name], LogOf));
        await (_machines[name].IsRunning ? Task.CompletedTask : _machines[name].StartAsync());
        Environment.SetEnvironmentVariable("STRONGROOM_DIR", _folder[name]);
        Environment.SetEnvironmentVariable("MACHINE_ADDRESS", $"{_machines[name].Address}");
    }

    private async Task<CommandOutput> RunForegroundAsync(StoryStep step)
    {
        // A command in the background keeps the pipe. It would also take a terminal for its own.
        Assert.True(_background is null || step.TypedInput is null, $"{step.Place}: a command runs in the background");
        if (_background is null)
        {
            await StoryProcess.OpenInput(step.PipedInput).DisposeAsync();
        }

        StoryProcess.SetTerminal(step.TypedInput);
        var output = new CommandOutput();
        await output.CollectAsync(() => RunCommandAsync(step.Command, step.PipedInput, Cancel)).WaitAsync(Waiting.Limit, Cancel);
        return output;
    }

    private async Task<CommandOutput> StartBackgroundAsync(StoryStep step)
    {
        var (output, interrupt) = (new CommandOutput(), new CancellationTokenSource());
        var input = StoryProcess.OpenInput(step.PipedInput);
        StoryProcess.SetTerminal(null);
        var run = output.CollectAsync(() => RunCommandAsync(step.Command[..^InBackground.Length], "", interrupt.Token));
        _background = (run, output, input, interrupt);
        await Waiting.UntilAsync(() => run.IsCompleted || step.FindFault(output) is null, step.Place);
        return output;
    }

    private async Task EndBackgroundAsync(bool isInterrupted)
    {
        if (_background is var (run, _, input, interrupt))
        {
            _background = null;
            await input.DisposeAsync();
            await (isInterrupted ? interrupt.CancelAsync() : Task.CompletedTask);
            await run.WaitAsync(Waiting.Limit, Cancel);
            interrupt.Dispose();
        }
    }

    private static async Task<int> RunCommandAsync(string command, string input, CancellationToken cancel)
    {
        var program = command.Split(' ')[0];
        if (program == "strongroom")
        {
            Requester.OfProcess = null;
            return await CommandRun.RunAsync(RealCommands.Root, Story.Split(command)[1..], cancel);
        }

        return StoryClients.Names.Contains(program) ? await StoryClients.RunAsync(Story.Split(command), cancel) : await RunInShellAsync(command, input);
    }
}
