using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Prints lists: a table for people, or with <c>--json</c> one document for programs. The names in the document are the table's headings.</summary>
internal static class Results
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };
    private static readonly AsyncLocal<Action<JsonNode>?> Receiver = new();

    /// <summary>Whether the running command must produce JSON for <see cref="RedirectAsync"/>.</summary>
    public static bool IsRedirected => Receiver.Value is not null;

    /// <summary>Runs a command as with <c>--json</c>, and passes its document to the receiver instead of printing it.</summary>
    public static async Task RedirectAsync(Action<JsonNode> receiver, Func<Task> command)
    {
        Receiver.Value = receiver; // an AsyncLocal, so it is reset when this method returns
        await command();
    }

    public static void Print(ParseResult parsed, IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        if (parsed.WantsJson())
        {
            Print(ToJson(headings, rows));
        }
        else
        {
            Screen.Table(headings, rows);
        }
    }

    public static void Print<T>(ParseResult parsed, string[] headings, IEnumerable<T> items, Func<T, Cell[]> rowOf) =>
        Print(parsed, headings, [.. items.Select(rowOf)]);

    /// <summary>Prints the items as a table, or with <c>--json</c> serializes the items themselves.</summary>
    public static void Print<T>(ParseResult parsed, T[] items, JsonTypeInfo<T[]> json, string[] headings, Func<T, Cell[]> rowOf)
    {
        if (parsed.WantsJson())
        {
            Print(items, json);
        }
        else
        {
            Screen.Table(headings, items, rowOf);
        }
    }

    public static void Print<T>(T value, JsonTypeInfo<T> type) => Print(JsonSerializer.SerializeToNode(value, type)!);

    /// <summary>Prints a single value: alone, or with <c>--json</c> as the member <paramref name="name"/> of an object.</summary>
    public static void Print(ParseResult parsed, string name, string value)
    {
        if (parsed.WantsJson())
        {
            Print(new JsonObject { [name] = value });
        }
        else
        {
            Screen.Lines(value);
        }
    }

    /// <summary>Prints each text in a line of its own, or with <c>--json</c> an array.</summary>
    public static void PrintLines(ParseResult parsed, string[] texts)
    {
        if (parsed.WantsJson())
        {
            Print(texts, PrintedJson.Default.StringArray);
        }
        else
        {
            Array.ForEach(texts, Screen.Line);
        }
    }

    /// <summary>Prints texts in one line after their title, or with <c>--json</c> as an array.</summary>
    /// <param name="none">The line for an empty list.</param>
    public static void PrintList(ParseResult parsed, IReadOnlyList<string> texts, string title, string none)
    {
        if (parsed.WantsJson())
        {
            Print([.. texts], PrintedJson.Default.StringArray);
        }
        else
        {
            Screen.Line(texts is [] ? none : $"{title}: {string.Join(", ", texts)}");
        }
    }

    public static void Print(JsonNode document)
    {
        if (Receiver.Value is { } receiver)
        {
            receiver(document);
        }
        else
        {
            Screen.Json(document.ToJsonString(Indented));
        }
    }

    /// <summary>Converts the rows to objects. The heading <c>KMS key</c> becomes the name <c>kms_key</c>.</summary>
    public static JsonArray ToJson(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<Cell>> rows)
    {
        var names = headings.Select(heading => heading.Replace(' ', '_').ToLowerInvariant()).ToArray();
        return new JsonArray([.. rows.Select(row => new JsonObject(names.Zip(row, ToMember)))]);

        static KeyValuePair<string, JsonNode?> ToMember(string name, Cell cell) => new(name, cell.Data ?? JsonValue.Create(cell.Text));
    }
}
