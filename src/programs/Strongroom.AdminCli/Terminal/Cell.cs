using System.Globalization;
using System.Text.Json.Nodes;

namespace Strongroom.AdminCli.Terminal;

/// <summary>One cell of a table, with its text for people.</summary>
/// <param name="Tone">Decides the colour on a terminal.</param>
/// <param name="Data">The value for <c>--json</c>. Null: the text.</param>
internal readonly record struct Cell(string Text, Tone Tone = Tone.Neutral, JsonNode? Data = null)
{
    public static implicit operator Cell(string text) => new(text);

    public static Cell List(IEnumerable<string> items, string separator = ", ")
    {
        var all = items.ToArray();
        return new(string.Join(separator, all), Data: new JsonArray([.. all.Select(item => JsonValue.Create(item))]));
    }

    public static Cell Number(ulong number) => new(number.ToString(CultureInfo.InvariantCulture), Data: JsonValue.Create(number));

    public static Cell Flag(bool value) => new(value ? "yes" : "no", Data: value);

    /// <summary>A time in UTC.</summary>
    public static Cell Time(DateTimeOffset time)
    {
        var iso8601 = time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        return new(time.ToString("u", CultureInfo.InvariantCulture), Data: JsonValue.Create(iso8601));
    }
}
