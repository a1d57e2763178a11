using System.Globalization;

namespace Strongroom.WebConsole.Markup;

/// <summary>One page of a list whose length is known.</summary>
/// <param name="Number">From 1.</param>
internal readonly record struct ListPage(int Number, int Size)
{
    private const int MaxNumber = 1_000_000;

    public int Offset => (Number - 1) * Size;

    public static ListPage Of(Visit visit, int size) => new(visit.IsSet("page") ? Math.Clamp(visit.Number("page"), 1, MaxNumber) : 1, size);

    /// <summary>Returns the count, and links to the neighbouring pages.</summary>
    /// <param name="addressOf">Returns the address of the page with a number.</param>
    public Html Links(int count, string thing, Func<string, string> addressOf)
    {
        var last = Math.Max(1, (count + Size - 1) / Size);
        var range = last > 1 && Number <= last ? $"{Count(Offset + 1)} to {Count(Math.Min(count, Offset + Size))} of " : "";
        var links = Join(When(Number > 1, Button(Math.Min(Number - 1, last), "Previous page")), When(Number < last, Button(Number + 1, "Next page")));
        return $"""<div class="actions pager">{Quiet(range + Count(count, thing))}{links}</div>""";

        Html Button(int number, string text) => LinkButton(addressOf(number.ToString(CultureInfo.InvariantCulture)), text);
    }
}
