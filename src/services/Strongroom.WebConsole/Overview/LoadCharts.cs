namespace Strongroom.WebConsole.Overview;

/// <summary>Bar charts of the last hour in SVG, with one bar for each minute.</summary>
internal static class LoadCharts
{
    private const int Bars = 60;
    private const int Height = 100;
    private const int BarWidth = 10;

    private static readonly (string Title, string Member)[] Charts =
    [
        ("API calls a minute", "Calls"),
        ("Refused or failed calls a minute", "Refusals"),
        ("API latency, p95 in ms", "Milliseconds"),
        ("HSM operations a minute", "Operations"),
    ];

    /// <param name="minutes">The minutes that have ended, oldest first.</param>
    public static Html Of(JsonNode[] minutes, DateTimeOffset now) =>
        $"""<div class="charts">{Charts.Select(chart => Draw(chart.Title, chart.Member, [.. minutes.TakeLast(Bars)], now))}</div>""";

    /// <summary>Rounds up to 2, 4, 6, 8 or 10 times a power of ten. The axis's midpoint is then an integer.</summary>
    private static double RoundUpAxisMaximum(double highest)
    {
        var unit = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(highest, 1))));
        double[] factors = [2, 4, 6, 8, 10];
        return factors.Select(factor => factor * unit).First(top => top >= highest);
    }

    private static Html Draw(string title, string member, JsonNode[] minutes, DateTimeOffset now)
    {
        var values = Array.ConvertAll(minutes, minute => Math.Round(minute.Number(member), 1));
        var top = RoundUpAxisMaximum(values.DefaultIfEmpty().Max());
        var end = minutes.LastOrDefault().Moment("Time") ?? now;
        var summary = values is [.., var last] ? $"last {Count(last)}, highest {Count(values.Max())}" : "no whole minute yet";
        int[] minutesAgo = [60, 40, 20, 0];
        // A minute from before the first measurement has no entry, so its time is computed.
        DateTimeOffset TimeOf(int ago) => minutes.ElementAtOrDefault(^(ago + 1)).Moment("Time") ?? end.AddMinutes(-ago);
        var times = minutesAgo.Select(ago => Time(TimeOf(ago), "clock"));
        return $"""
            <figure class="chart {member}"><figcaption><strong>{title}</strong>{Quiet(summary)}</figcaption>
            <div class="scale">{Quiet(Count(top))}{Quiet(Count(top / 2))}{Quiet("0")}</div>
            <svg viewBox="0 0 {Bars * BarWidth} {Height}" preserveAspectRatio="none" role="img" aria-label="{title} in the last hour: {summary}">
            <path d="M0 0H{Bars * BarWidth}M0 {Height / 2}H{Bars * BarWidth}"/>{values.Select(Bar)}</svg>
            <div class="axis">{times}</div></figure>
            """;

        Html? Bar(double value, int index)
        {
            var column = Bars - values.Length + index; // The newest bar is at the right edge.
            var left = (column * BarWidth) + 1;
            var height = Math.Max(1, (int)Math.Round(Height * value / top));
            return When(value > 0, $"""<rect x="{left}" y="{Height - height}" width="{BarWidth - 2}" height="{height}"><title>{Count(value)}</title></rect>""");
        }
    }
}
