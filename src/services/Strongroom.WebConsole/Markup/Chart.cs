using System.Globalization;

namespace Strongroom.WebConsole.Markup;

/// <summary>A bar chart of the last hour in SVG, with one bar for each minute.</summary>
internal static class Chart
{
    private const int Bars = 60,
        Height = 100,
        Step = 10;

    /// <param name="title">The name of the values, with their unit.</param>
    /// <param name="values">Oldest first. The last value is that of the current minute.</param>
    public static Html Of(string title, IReadOnlyList<double> values)
    {
        double[] shown = [.. Enumerable.Repeat(0.0, Bars).Concat(values).TakeLast(Bars)];
        var summary = $"now {Count(shown[^1])}, highest {Count(shown.Max())}";
        var scale = Height / Math.Max(shown.Max(), 0.01);
        return $"""
            <figure class="chart"><figcaption><strong>{title}</strong>{Quiet(summary)}</figcaption>
            <svg viewBox="0 0 {Bars * Step} {Height}" preserveAspectRatio="none" role="img" aria-label="{title} in the last hour: {summary}">{shown.Select(
                Bar
            )}</svg>
            <div class="axis muted"><span>60 minutes ago</span><span>now</span></div></figure>
            """;

        Html? Bar(double value, int index)
        {
            var height = Math.Max(2, (int)(value * scale));
            return When(
                value > 0,
                $"""<rect x="{(index * Step) + 1}" y="{Height - height}" width="{Step - 2}" height="{height}"><title>{value.ToString("0.##", CultureInfo.InvariantCulture)}</title></rect>"""
            );
        }
    }
}
