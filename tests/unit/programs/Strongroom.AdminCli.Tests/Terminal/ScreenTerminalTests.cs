using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Spectre.Console;
using Spectre.Console.Rendering;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>Input and output on a terminal, where it differs from a pipe. A word's colour is shown after a slash.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class ScreenTerminalTests
{
    [Theory]
    [InlineData(10, "a b\none/green two/yellow\nsix/red ten")]
    [InlineData(9, "a one/green\nb two/yellow\na six/red\nb ten")]
    public async Task Table_becomes_blocks_when_it_is_wider_than_the_terminal(int width, string text)
    {
        string[] headings = ["a", "b"];
        Cell[][] rows =
        [
            [new("one", Tone.Good), new("two", Tone.Waiting)],
            [new("six", Tone.Bad), "ten"],
        ];

        var printed = await OnTerminalAsync(width, () =>
        {
            using var recorded = new RenderHookScope(AnsiConsole.Console, new Recorder(Console.Out, width));
            Screen.Table(headings, rows);
        });

        Assert.Equal(text, printed.Text);
        Assert.Equal(width == 9, printed.Results.Contains("two/yellow\n\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Long_command_stays_in_one_line_so_that_it_can_be_copied()
    {
        var command = string.Join(' ', Enumerable.Repeat("word", 100));

        var printed = await OnTerminalAsync(80, () => Screen.Command(command));

        Assert.Equal($"$ {command}", printed.Text);
        Assert.InRange(Screen.Results.Profile.Width, 10_000, int.MaxValue);
        Assert.InRange(Screen.Errors.Profile.Width, 10_000, int.MaxValue);
    }

    [Fact]
    public async Task Each_step_gets_its_own_spinner()
    {
        var printed = await OnTerminalAsync(80, () =>
        {
            var progress = new ScreenProgress();
            progress.Report(new(ProgressKind.StepBegan, "[first]"));
            progress.Report(new(ProgressKind.StepEnded, ""));
            progress.Report(new(ProgressKind.StepBegan, "[second]"));
            progress.Report(new(ProgressKind.StepEnded, ""));
        });

        Assert.Matches(@"(?s)\[first\].*\[second\]", printed.Results);
    }

    [Fact]
    public async Task Texts_have_their_colours_and_keep_their_brackets()
    {
        var printed = await OnTerminalAsync(80, () =>
        {
            Screen.Heading("[heading]");
            Screen.Line("[line]");
            Screen.Command("[command]");
            Screen.Done("done");
            Screen.Warning("warning");
            Screen.Error("error", "[step]");
        });

        Assert.Equal("[heading]\n[line]\n$ [command]\n✓/green done\n2> warning/yellow\n2> strongroom:/red error/red\n2> [step]", printed.Text);
        Assert.Equal("[a] b", (await OnTerminalAsync(80, () => Screen.Warning("[a] b"))).Errors.Replace("/yellow", "", StringComparison.Ordinal).Trim());
    }

    [Fact]
    public async Task Spinner_shows_the_newest_text_and_restores_the_cursor_before_the_result()
    {
        var printed = await OnTerminalAsync(80, () =>
        {
            var progress = new ScreenProgress();
            progress.Report(new(ProgressKind.StepBegan, "[first]"));
            progress.Report(new(ProgressKind.Working, "[second]"));
            progress.Report(new(ProgressKind.StepEnded, "result"));
        });

        Assert.Matches(@"(?s)\[second\].*\e\[\?25h.*✓/green result\n\z", printed.Results);
    }

    [Theory]
    [InlineData("\n", "True")]
    [InlineData("", "False")]
    public async Task Enter_on_a_terminal_differs_from_the_end_of_the_input(string typed, string text) =>
        Assert.Equal(text, (await Printed.OfAsync(() => Screen.Line($"{SecretInput.AwaitEnter()}"), typed)).Text);

    [Fact]
    public async Task Enter_in_a_pipe_leaves_the_next_line_for_a_password()
    {
        var printed = await Printed.OfAsync(() =>
        {
            StoryProcess.OpenInput("words\nsecret\nunfinished").Dispose();
            Screen.Line($"{SecretInput.AwaitEnter()} {System.Text.Encoding.UTF8.GetString(SecretInput.Read(null, "Password"))} {SecretInput.AwaitEnter()}");
        });

        Assert.Equal("True secret False", printed.Text);
    }

    [Theory]
    [InlineData("secret\r", false, "secret\n2> Password:")]
    [InlineData("\u007Fsey\u007Fcret\r", false, "secret\n2> Password:")]
    [InlineData("secret\rsecret\r", true, "secret\n2> Password:\n2> Password, again:")]
    [InlineData("secret\rsecrets\r", true, "2> Password:\n2> Password, again:\n2> strongroom: The two entries differ.")]
    [InlineData("\r", false, "2> Password:\n2> strongroom: There is no password: what was typed is empty.")]
    public async Task Typed_password_is_not_shown_and_a_new_one_is_typed_twice(string keys, bool isNew, string text)
    {
        var printed = await Printed.OfAsync(Ask, typed: "");

        Assert.StartsWith(text, printed.Text, StringComparison.Ordinal);

        // Console reads keys from the descriptor of standard input, and not from Console.In.
        void Ask()
        {
            StoryProcess.OpenInput(keys).Dispose();
            Screen.Line(System.Text.Encoding.UTF8.GetString(SecretInput.Read(null, "Password", confirm: isNew)));
        }
    }

    [Fact]
    public async Task Status_is_green_only_for_parts_that_serve()
    {
        HsmStatus hsm = new("h", "c", HsmRunState.Active, "", "file", "", null, true, 1, 1, 0, 0, 0, HsmReport.None);
        HsmStatus[] hsms =
        [
            hsm,
            hsm with
            {
                Cause = "no store",
            },
            hsm with
            {
                State = HsmRunState.Sealed,
            },
            hsm with
            {
                State = HsmRunState.Down,
                IsSilent = true,
            },
            hsm with
            {
                State = HsmRunState.Down,
            },
            hsm with
            {
                State = HsmRunState.Failed,
            },
            hsm with
            {
                State = HsmRunState.Unaccepted,
            },
        ];
        var status = new DeploymentStatus("/srv", 1, hsms)
        {
            Etcd = [new("one", EtcdState.Healthy, "", 0, 0, ""), new("two", EtcdState.CutOff, "", 0, 0, "")],
            Elsewhere =
            [
                new("hsm-c", CloudHsmState.Active, "", "", "c"),
                new("hsm-d", CloudHsmState.Degraded, "", "", "d") { IsSealed = true },
                new("hsm-e", CloudHsmState.Degraded, "", "", "e"),
            ],
        };

        var printed = await OnTerminalAsync(200, () =>
        {
            using var recorded = new RenderHookScope(AnsiConsole.Console, new Recorder(Console.Out, 200));
            StatusTables.Show(status, new([]));
        });

        var colours = printed.Text.Split('\n').Select(line => Regex.Match(line, "/(green|yellow|red)").Value);
        Assert.Equal("/green/yellow/yellow/yellow/red/red/red/green/red/green/yellow/red", string.Concat(colours));
    }

    private static Task<Printed> OnTerminalAsync(int width, Action print) =>
        Printed.OfAsync(() =>
        {
            foreach (var field in new[] { "_isStdOutRedirected", "_isStdErrRedirected" })
            {
                typeof(Console).GetField(field, BindingFlags.NonPublic | BindingFlags.Static)!.SetValue(null, new StrongBox<bool>(false));
            }

            var usual = AnsiConsole.Console;
            var terminal = AnsiConsole.Create(
                new AnsiConsoleSettings
                {
                    Out = new AnsiConsoleOutput(Console.Out),
                    Ansi = AnsiSupport.Yes,
                    Enrichment = new() { UseDefaultEnrichers = false },
                }
            );
            terminal.Profile.Width = width;
            terminal.Profile.Height = 24;
            terminal.Profile.Capabilities.Interactive = true;
            using var results = new RenderHookScope(Screen.Results, new Recorder(Console.Out, 1000));
            using var errors = new RenderHookScope(Screen.Errors, new Recorder(Console.Error, 1000));
            AnsiConsole.Console = terminal;
            try
            {
                print();
            }
            finally
            {
                AnsiConsole.Console = usual;
            }
        });

    // Screen keeps the writers that it has seen first. So the text is taken before it reaches them.
    private sealed class Recorder(TextWriter to, int width) : IRenderHook
    {
        private static readonly (Color Colour, string Mark)[] Marks = [(Color.Green, "/green"), (Color.Yellow, "/yellow"), (Color.Red, "/red")];

        public IEnumerable<IRenderable> Process(RenderOptions options, IEnumerable<IRenderable> renderables)
        {
            foreach (var segment in renderables.SelectMany(one => one.Render(options, width)))
            {
                var mark = Array.Find(Marks, known => known.Colour == segment.Style.Foreground).Mark;
                to.Write(string.IsNullOrWhiteSpace(segment.Text) ? segment.Text : segment.Text + mark);
            }

            return [];
        }
    }
}
