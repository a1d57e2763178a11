using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Prints lists: a table for people, or with <c>--json</c> one document for programs. The names in the document are the table's headings.</summary>
internal static class Results
{
    public static void Print(ParseResult parsed, IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Print(ToJson(headings, rows));
        }
        else
        {
            Screen.Table(headings, rows);
        }
    }

    /// <summary>Prints a single value: alone in a line, or with <c>--json</c> as the member <paramref name="name"/> of an object.</summary>
    public static void Print(ParseResult parsed, string name, string value)
    {
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Print(new JsonObject { [name] = value });
        }
        else
        {
            Screen.Line(value);
        }
    }

    public static void Print(JsonNode document)
    {
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(text, new JsonWriterOptions { Indented = true }))
        {
            document.WriteTo(writer);
        }

        Screen.Line(Encoding.UTF8.GetString(text.ToArray()));
    }

    /// <summary>Converts the rows to objects. The heading <c>KMS key</c> becomes the name <c>kms_key</c>.</summary>
    public static JsonArray ToJson(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        var names = headings.Select(heading => heading.Replace(' ', '_').ToLowerInvariant()).ToArray();
        return new JsonArray([
            .. rows.Select(row => new JsonObject(
                names.Zip(row, (name, cell) => KeyValuePair.Create<string, JsonNode?>(name, cell.Data ?? JsonValue.Create(cell.Text)))
            )),
        ]);
    }
}
