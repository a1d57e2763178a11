namespace Strongroom.Bench;

/// <summary>All results. For quoted values, the median over the rounds.</summary>
internal sealed class Results(Plan plan)
{
    private readonly List<Measurement> _measurements = [];

    public Plan Plan { get; } = plan;

    /// <summary>Null until it is measured.</summary>
    public AuditCost? AuditCost { get; set; }

    /// <summary>Empty until they are measured.</summary>
    public IReadOnlyList<Population> Populations { get; set; } = [];

    public void Add(Measurement measurement) => _measurements.Add(measurement);

    /// <summary>Returns the median signatures per second of `openssl speed` for a work's algorithm.</summary>
    public double OpenSslOf(string work) => Median(_measurements.Where(m => m.Work.Name == work && m.OpenSsl > 0).Select(m => m.OpenSsl));

    /// <summary>Compares each round of a work with the run of `openssl speed` just before it.</summary>
    /// <returns>The median of the comparisons, or null if the work does not sign.</returns>
    public double? BesideOpenSsl(Work work, Func<Measurement, double> compare) =>
        _measurements.Where(m => m.Work == work && m.OpenSsl > 0).Select(compare).ToArray() is { Length: > 0 } rounds ? Median(rounds) : null;

    public IEnumerable<Measurement> Rounds(string subject, Work work) => _measurements.Where(m => m.Subject == subject && m.Work == work);

    public Measurement? Of(string subject, Work work)
    {
        var all = Rounds(subject, work).ToList();
        return all.Count == 0
            ? null
            : new Measurement(
                subject,
                work,
                Median(all.Select(m => m.PerSecond)),
                Median(all.Select(m => m.P50)),
                Median(all.Select(m => m.P99)),
                all.Max(m => m.Max),
                all.Sum(m => m.Failures),
                Median(all.Select(m => m.ClientCpu)),
                Median(all.Select(m => m.HsmCpu))
            );
    }

    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted.Length % 2 == 1 ? sorted[sorted.Length / 2] : (sorted[sorted.Length / 2 - 1] + sorted[sorted.Length / 2]) / 2;
    }
}
