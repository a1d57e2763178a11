using System.Globalization;
using Spectre.Console;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// Prints text for people: with colours on a terminal, and as plain aligned text in a pipe. Results go to standard output.
/// Notes, warnings and errors go to standard error. All text passes <see cref="TerminalText"/>, so commands need not clean it.
/// </summary>
internal static class Screen
{
    private const int Gap = 2; // between the columns of a table
    private const string DoneFormat = "[green]✓[/] {0}";
    private const string DonePrefix = "ok  ";

    internal static readonly IAnsiConsole Results = CreateUnwrappedConsole(Console.Out);
    internal static readonly IAnsiConsole Errors = CreateUnwrappedConsole(Console.Error);

    private static bool IsTerminal => !Console.IsOutputRedirected;

    /// <summary>The number of columns of the terminal. Null in a pipe.</summary>
    public static int? Width => IsTerminal ? AnsiConsole.Profile.Width : null;

    /// <summary>Prints what a library reports.</summary>
    public static IProgress<ProgressReport> Progress { get; } = new ScreenProgress();

    public static void Line(string text = "") => PrintUnlessHidden(TerminalText.Line(text), format: null);

    /// <summary>Prints a text whose lines the program has made, such as a script.</summary>
    public static void Lines(string text) => PrintUnlessHidden(TerminalText.Lines(text), format: null);

    public static void Json(string json) => PrintUnlessHidden(TerminalText.Json(json), format: null);

    public static void Heading(string text) => PrintUnlessHidden(TerminalText.Message(text), "[bold]{0}[/]");

    /// <summary>Prints a command as a person would type it.</summary>
    public static void Command(string text) => PrintUnlessHidden(TerminalText.Lines(text), "  [dim]$[/] [cyan]{0}[/]", plainPrefix: "  $ ");

    public static void Done(string text) => PrintUnlessHidden(TerminalText.Message(text), DoneFormat, DonePrefix);

    /// <summary>Does the same as <see cref="Done"/>, but a <see cref="Transcript"/> does not hide the line.</summary>
    public static void StepResult(string text)
    {
        var harmless = TerminalText.Message(text);
        Transcript.Current?.AppendStep(DonePrefix + harmless);
        Print(harmless, DoneFormat, DonePrefix);
    }

    /// <summary>Prints what a person at the terminal should know before typing. It is not part of the result.</summary>
    public static void Note(string text) => Console.Error.WriteLine(TerminalText.Message(text));

    /// <summary>Prints something that the user must not overlook, for example that this is a development deployment.</summary>
    public static void Warning(string text) => PrintToStandardError(TerminalText.Message(text), "yellow");

    public static void Error(string text, string? remedy)
    {
        PrintToStandardError(TerminalText.Message($"strongroom: {text}"), "red");
        if (remedy is not null)
        {
            Console.Error.WriteLine(TerminalText.Lines(remedy));
        }
    }

    /// <summary>Runs one step of a longer command, with a spinner on a terminal. Then prints the result and how long the step took.</summary>
    public static Task<T> StepAsync<T>(string doing, Func<Task<T>> work, Func<T, string?> done) => Progress.StepAsync(TimeProvider.System, doing, work, done);

    /// <summary>Returns how many columns of a terminal a table needs.</summary>
    public static int WidthOf(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        int LongestText(int column) => rows.Select(row => row[column].Text.Length).DefaultIfEmpty().Max();
        return headings.Select((heading, column) => Gap + Math.Max(heading.Length, LongestText(column))).Sum();
    }

    /// <summary>Prints rows under headings. No text is cut off. If the table is wider than the terminal, each row becomes a block of lines.</summary>
    public static void Table(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        headings = [.. headings.Select(TerminalText.Line)];
        rows = [.. rows.Select(row => row.Select(cell => cell with { Text = TerminalText.Line(cell.Text) }).ToArray())];
        if (!IsTerminal)
        {
            PrintPlainTable(headings, rows);
            return;
        }

        if (rows.Count > 0 && WidthOf(headings, rows) > Width)
        {
            PrintRowsAsBlocks(headings, rows);
            return;
        }

        // No border, because it would take 3 more characters for each column.
        var table = new Table().NoBorder();
        foreach (var heading in headings)
        {
            table.AddColumn(new TableColumn(new Text(heading, new Style(decoration: Decoration.Bold))).NoWrap().Padding(0, 0, Gap, 0));
        }

        foreach (var row in rows)
        {
            table.AddRow(row.Select(cell => new Text(cell.Text, StyleOf(cell.Tone))));
        }

        AnsiConsole.Write(table);
    }

    public static void Table<T>(string[] headings, IEnumerable<T> items, Func<T, Cell[]> rowOf) => Table(headings, [.. items.Select(rowOf)]);

    private static void PrintUnlessHidden(string harmless, string? format, string plainPrefix = "")
    {
        var isOnlyForTranscript = Transcript.Current?.AppendAndCheckHidden(plainPrefix + harmless) ?? false;
        if (!isOnlyForTranscript)
        {
            Print(harmless, format, plainPrefix);
        }
    }

    // A terminal gets the text in the format, which is markup. A pipe gets it after the prefix.
    private static void Print(string harmless, string? format, string plainPrefix)
    {
        if (IsTerminal && format is not null)
        {
            Results.MarkupLine(CultureInfo.InvariantCulture, format, Markup.Escape(harmless));
        }
        else
        {
            Console.Out.WriteLine(plainPrefix + harmless);
        }
    }

    // Prints a table that is too wide, with one line for each cell. Wrapped columns would split the ids.
    private static void PrintRowsAsBlocks(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        var indent = headings.Max(heading => heading.Length) + Gap;
        foreach (var (index, row) in rows.Index())
        {
            if (index > 0)
            {
                Line();
            }

            foreach (var (heading, cell) in headings.Zip(row))
            {
                Results.Write(new Text(heading.PadRight(indent), new Style(decoration: Decoration.Bold)));
                Results.Write(new Text(cell.Text, StyleOf(cell.Tone)));
                Results.WriteLine();
            }
        }
    }

    private static void PrintPlainTable(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        var lines = rows.Select(row => row.Select(cell => cell.Text).ToArray()).Prepend([.. headings]).ToArray();
        var widths = headings.Select((_, column) => lines.Max(line => line[column].Length)).ToArray();
        foreach (var line in lines)
        {
            Line(string.Join("  ", line.Select((text, column) => text.PadRight(widths[column]))).TrimEnd());
        }
    }

    private static void PrintToStandardError(string text, string colour)
    {
        Transcript.Current?.Append(text);
        if (Console.IsErrorRedirected)
        {
            Console.Error.WriteLine(text);
        }
        else
        {
            Errors.MarkupLine($"[{colour}]{Markup.Escape(text)}[/]");
        }
    }

    // Spectre.Console inserts line breaks at its width, which would break commands that people copy.
    private static IAnsiConsole CreateUnwrappedConsole(TextWriter writer)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer) });
        console.Profile.Width = 100_000;
        return console;
    }

    private static Style StyleOf(Tone tone) =>
        tone switch
        {
            Tone.Good => new Style(Color.Green),
            Tone.Waiting => new Style(Color.Yellow),
            Tone.Bad => new Style(Color.Red),
            _ => Style.Plain,
        };
}
