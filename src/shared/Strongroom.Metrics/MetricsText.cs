using System.Globalization;
using System.Text;

namespace Strongroom.Metrics;

/// <summary>Writes metrics in Prometheus' text format, version 0.0.4.</summary>
public static class MetricsText
{
    /// <summary>Returns Prometheus text. The format requires one group, HELP and TYPE for each metric name.</summary>
    /// <param name="help">Returns the explanation of a metric by its name.</param>
    public static string Render(IEnumerable<Counter> counters, IEnumerable<Histogram> histograms, Func<string, string> help)
    {
        var text = new StringBuilder();
        foreach (var family in counters.GroupBy(c => c.Name.Split('{')[0]))
        {
            AppendHeader(text, family.Key, help(family.Key), family.First().IsGauge ? "gauge" : "counter");
            foreach (var counter in family)
            {
                text.Append(counter.Name).Append(' ').Append(counter.Value).Append('\n');
            }
        }

        foreach (var family in histograms.GroupBy(h => h.Name))
        {
            AppendHeader(text, family.Key, help(family.Key), "histogram");
            foreach (var histogram in family)
            {
                Render(text, histogram);
            }
        }

        return text.ToString();
    }

    private static void AppendHeader(StringBuilder text, string name, string help, string type) => text.Append($"# HELP {name} {help}\n# TYPE {name} {type}\n");

    // Buckets in Prometheus are cumulative: each one counts all values up to its bound, and the last one counts all values.
    private static void Render(StringBuilder text, Histogram histogram)
    {
        var total = 0UL;
        var labelsBeforeBound = histogram.Labels is "" ? "" : histogram.Labels + ",";
        var labels = histogram.Labels is "" ? "" : $"{{{histogram.Labels}}}";
        for (var i = 0; i < histogram.Counts.Count; i++)
        {
            total += histogram.Counts[i];
            var bound = i < histogram.Bounds.Count ? histogram.Bounds[i].ToString("R", CultureInfo.InvariantCulture) : "+Inf";
            text.Append(CultureInfo.InvariantCulture, $"{histogram.Name}_bucket{{{labelsBeforeBound}le=\"{bound}\"}} {total}\n");
        }

        text.Append(CultureInfo.InvariantCulture, $"{histogram.Name}_sum{labels} {histogram.Sum:R}\n{histogram.Name}_count{labels} {total}\n");
    }
}
