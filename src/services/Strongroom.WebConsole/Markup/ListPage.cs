using System.Globalization;

namespace Strongroom.WebConsole.Markup;

/// <summary>One page of a list whose length is known.</summary>
/// <param name="Number">From 1.</param>
internal readonly record struct ListPage(int Number, int Size)
{
    private const int MaxNumber = 1_000_000;

    public int Offset => (Number - 1) * Size;

    public static ListPage Of(Visit visit, int size) => new(visit.IsSet("page") ? Math.Clamp(visit.Number("page"), 1, MaxNumber) : 1, size);

    /// <summary>Returns the count, and links to the first, the last and the neighbouring pages.</summary>
    public Html Links(int count, string thing, Func<string, string> addressOf)
    {
        var current = Number;
        var last = Math.Max(1, (count + Size - 1) / Size);
        var range = last > 1 && current <= last ? $"{Count(Offset + 1)} to {Count(Math.Min(count, Offset + Size))} of " : "";
        int[] candidates = [1, current - 2, current - 1, current, current + 1, current + 2, last];
        int[] numbers = [.. candidates.Where(page => page >= 1 && page <= last).Distinct().Order()];
        var links = Join(
            When(current > 1, LinkButton(Address(Math.Min(current - 1, last)), "Previous page")),
            When(last > 1, Join(numbers.Select(PageLink))),
            When(current < last, LinkButton(Address(current + 1), "Next page"))
        );
        return $"""<div class="actions pager">{Quiet(range + Count(count, thing))}{links}</div>""";

        string Address(int number) => addressOf(number.ToString(CultureInfo.InvariantCulture));

        Html PageLink(int number)
        {
            var gap = When(number > 1 && !numbers.Contains(number - 1), Quiet("…"));
            var currentAttribute = When(number == current, $" aria-current=\"page\"");
            return $"""{gap}<a class="button" href="{Address(number)}" aria-label="Page {number}"{currentAttribute}>{Count(number)}</a>""";
        }
    }
}
