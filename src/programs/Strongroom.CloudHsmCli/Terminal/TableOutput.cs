using Spectre.Console;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>`--output table`: prints a list of objects as a table, with nested values as text in their cell.</summary>
internal static class TableOutput
{
    // On a terminal, wide tables are wrapped. In a pipe, nothing must be cut off, so the width is practically unlimited.
    private const int PipeWidth = 4096;

    public static void Write(TextWriter output, JsonNode data)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(output) });
        if (Console.IsOutputRedirected)
        {
            console.Profile.Width = PipeWidth;
        }

        WriteNode(console, title: null, data);
    }

    private static void WriteNode(IAnsiConsole console, string? title, JsonNode data)
    {
        switch (data)
        {
            case JsonArray { Count: 0 }:
                break;
            case JsonArray values when !values.OfType<JsonObject>().Any():
                console.Write(BuildValueList(title, values));
                break;
            case JsonArray rows:
                console.Write(BuildObjectTable(title, rows));
                break;
            case JsonObject fields:
                WriteFields(console, title, fields);
                break;
            default:
                console.WriteLine(FormatCell(data));
                break;
        }
    }

    private static void WriteFields(IAnsiConsole console, string? title, JsonObject fields)
    {
        var scalars = NewTable(title);
        scalars.ShowHeaders = false;
        scalars.AddColumns("", "");
        foreach (var (name, value) in fields.Where(field => field.Value is not (JsonArray or JsonObject)))
        {
            scalars.AddRow(Bold(name), new Text(TerminalText.Message($"{value}"))); // A message or a certificate can have several lines.
        }

        // If the answer begins with a list, print that first. Above the list, a count would look like its heading.
        var isWholeAnswer = title is null;
        var leadingList = isWholeAnswer ? fields.Take(1).Where(field => field.Value is JsonArray).ToArray() : [];
        foreach (var (name, value) in leadingList)
        {
            WriteNode(console, name, value!);
        }

        if (scalars.Rows.Count > 0)
        {
            console.Write(scalars);
        }

        var nestedFields = fields.Skip(leadingList.Length).Where(field => field.Value is JsonArray or JsonObject);
        foreach (var (name, value) in nestedFields)
        {
            WriteNode(console, name, value!);
        }
    }

    private static Table BuildValueList(string? title, JsonArray values)
    {
        var table = new Table { Border = TableBorder.Rounded, ShowHeaders = title is not null };
        table.AddColumn(new TableColumn(Bold(title ?? "")));
        foreach (var value in values)
        {
            table.AddRow(new Text(FormatCell(value)));
        }

        return table;
    }

    private static Table BuildObjectTable(string? title, JsonArray rows)
    {
        var columns = rows.OfType<JsonObject>().SelectMany(row => row.Select(field => field.Key)).Distinct().ToArray();
        var table = NewTable(title);
        foreach (var column in columns)
        {
            table.AddColumn(new TableColumn(Bold(column)));
        }

        foreach (var row in rows.OfType<JsonObject>())
        {
            table.AddRow(columns.Select(column => new Text(FormatCell(row[column]))));
        }

        return table;
    }

    private static Table NewTable(string? title) =>
        new() { Border = TableBorder.Rounded, Title = title is null ? null : new TableTitle(Markup.Escape(TerminalText.Line(title))) };

    private static Text Bold(string text) => new(TerminalText.Line(text), new Style(decoration: Decoration.Bold));

    private static string FormatCell(JsonNode? value) =>
        value switch
        {
            null => "",
            JsonArray list => string.Join("\n", list.Select(FormatCell)),
            JsonObject fields => string.Join(", ", fields.Select(field => $"{TerminalText.Line(field.Key)} {FormatCell(field.Value)}")),
            _ => TerminalText.Line(value.ToString()),
        };
}
