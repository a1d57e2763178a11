using System.Reflection;
using System.Runtime.CompilerServices;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class ScreenTests
{
    [Fact]
    public async Task Table_in_a_pipe_is_aligned_to_its_longest_texts()
    {
        string[] headings = ["a", "second", "c"];
        Cell[][] rows =
        [
            ["long", "x", "y"],
            ["b", "z", ""],
        ];

        Assert.Equal(new Printed(0, "a     second  c\nlong  x       y\nb     z\n", ""), await Printed.OfAsync(() => Screen.Table(headings, rows)));
        Assert.Equal(17, Screen.WidthOf(headings, rows));
    }

    [Theory]
    [InlineData("\e[2J", "?[2J")]
    [InlineData("\r", "?")]
    [InlineData("\b\a\0\u007f", "????")]
    [InlineData("\u009b\u0085", "??")]
    [InlineData("\u202e\u2066\u200b\u2028", "????")]
    [InlineData("\U000E0041", "?")]
    [InlineData("grün 鍵 [red]", "grün 鍵 [red]")]
    public async Task Each_way_to_print_replaces_harmful_characters(string given, string shown)
    {
        Action<string>[] ways =
        [
            Screen.Line,
            Screen.Lines,
            Screen.Heading,
            Screen.Command,
            Screen.Done,
            Screen.StepResult,
            Screen.Note,
            Screen.Warning,
            text => Screen.Error(text, remedy: null),
            text => Screen.Error("failed", text),
            text => Screen.Table([text], []),
            text =>
                Screen.Table(
                    ["name"],
                    [
                        [text],
                    ]
                ),
        ];
        foreach (var print in ways)
        {
            var printed = await Printed.OfAsync(() => print($"<{given}>"));

            Assert.Contains($"<{shown}>", printed.Results + printed.Errors, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Line_end_in_a_name_cannot_forge_a_row_or_a_message()
    {
        const string Name = "a\nforged";

        var printed = await Printed.OfAsync(() =>
        {
            Screen.Table(
                ["name"],
                [
                    [Name],
                ]
            );
            Screen.Line(Name);
            Screen.Done(Name);
            Screen.Warning(Name);
            Screen.Error(Name, remedy: null);
        });

        Assert.Equal(new Printed(0, "name\na?forged\na?forged\nok  a\n  forged\n", "a\n  forged\nstrongroom: a\n  forged\n"), printed);
    }

    [Fact]
    public async Task Json_keeps_the_real_text_as_escapes() =>
        Assert.Equal("\"ü\\u202E\\u009B\\uDB40\\uDC41\"\n", (await Printed.OfAsync(() => Screen.Json("\"ü\u202e\u009b\U000E0041\""))).Results);

    [Theory]
    [InlineData(ProgressKind.Line, false, "text\n", "")]
    [InlineData(ProgressKind.Line, true, "", "text\n")]
    [InlineData(ProgressKind.Heading, false, "text\n", "")]
    [InlineData(ProgressKind.Command, false, "  $ text\n", "")]
    [InlineData(ProgressKind.Done, false, "ok  text\n", "")]
    [InlineData(ProgressKind.Note, false, "", "text\n")]
    [InlineData(ProgressKind.Warning, false, "", "text\n")]
    [InlineData(ProgressKind.StepBegan, false, "", "")]
    [InlineData(ProgressKind.Working, false, "", "")]
    [InlineData(ProgressKind.StepEnded, false, "ok  text\n", "")]
    [InlineData(ProgressKind.Counted, false, "", "")]
    public async Task Report_in_a_pipe_goes_to_the_stream_of_its_kind(ProgressKind kind, bool hasOnlyNotes, string results, string errors)
    {
        var progress = new ScreenProgress { HasOnlyNotes = hasOnlyNotes };

        Assert.Equal(new Printed(0, results, errors), await Printed.OfAsync(() => progress.Report(new(kind, "text", 1, 2))));
    }

    [Theory]
    [InlineData("xterm", "\rCopying [##########--------------------] 1/3\e[K\r\e[Knote\n\rCopying [------------------------------] 0/3\e[K\r\e[Kend\n")]
    [InlineData("dumb", "note\nend\n")]
    public async Task Bar_on_a_terminal_is_erased_before_other_text_and_at_its_end(string terminal, string errors)
    {
        var printed = await Printed.OfAsync(() =>
        {
            Environment.SetEnvironmentVariable("TERM", terminal);
            typeof(Console).GetField("_isStdErrRedirected", BindingFlags.NonPublic | BindingFlags.Static)!.SetValue(null, new StrongBox<bool>(false));
            var progress = new ScreenProgress();
            progress.Report(new(ProgressKind.Counted, "Copying", 1, 3));
            progress.Report(new(ProgressKind.Note, "note"));
            progress.Report(new(ProgressKind.Counted, "Copying", 0, 3));
            progress.Report(new(ProgressKind.Counted, "Copying", 3, 3));
            Screen.Note("end");
            progress.Report(new(ProgressKind.StepEnded, ""));
        });

        Assert.Equal(new Printed(0, "", errors), printed);
    }

    [Theory]
    [InlineData(false, "ok step\nlater\n2> warning")]
    [InlineData(true, "detail\nok step\nlater\n2> warning")]
    public async Task Transcript_keeps_all_lines_and_hides_only_details(bool showsDetails, string shown)
    {
        using var folder = new TemporaryDirectory();

        var printed = await Printed.OfAsync(() =>
        {
            new Transcript(folder["log"], showsDetails).Dispose();
            using (new Transcript(folder["log"], showsDetails))
            {
                Screen.Line("detail");
                Screen.StepResult("step");
                Screen.Warning("warning");
            }

            Screen.Line("later");
        });

        Assert.Equal(shown, printed.Text);
        Assert.Matches(
            @"\A(== \d{4}-\d\d-\d\d .+\n){2}detail\nok  step\nwarning\n\z",
            await File.ReadAllTextAsync(folder["log"], TestContext.Current.CancellationToken)
        );
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(folder["log"]));
    }

    [Fact]
    public async Task Finished_step_is_shown_although_details_are_hidden()
    {
        using var folder = new TemporaryDirectory();

        var printed = await Printed.OfAsync(() =>
        {
            using var transcript = new Transcript(folder["log"], showsDetails: false);
            transcript.FinishStep("step");
        });

        Assert.Matches(@"\Aok step \([\d.,]+ s\)\z", printed.Text);
    }

    [Theory]
    [InlineData("y\n", "True\n2> Go on? [y/N]")]
    [InlineData("n\n", "False\n2> Go on? [y/N]")]
    [InlineData("\n", "False\n2> Go on? [y/N]")]
    [InlineData("ye\n", "False\n2> Go on? [y/N]")]
    [InlineData("yes or no\n", "False\n2> Go on? [y/N]")]
    [InlineData("maybe\n", "False\n2> Go on? [y/N]")]
    [InlineData("", "False\n2> Go on? [y/N]")]
    [InlineData(null, "2> strongroom: No terminal.\n[exit 1]")]
    public async Task Only_a_typed_yes_confirms(string? typed, string text) =>
        Assert.Equal(text, (await Printed.OfAsync(() => Screen.Line($"{Question.Confirm("Go on?", "No terminal.")}"), typed)).Text);
}
