namespace Strongroom.Deployment.Health.Findings;

/// <summary>The findings of one moment, without those that another finding explains. Every output about health only filters and prints this list.</summary>
public sealed class FindingList
{
    private readonly Finding[] _withSymptoms;
    private readonly Finding[] _causes;

    public FindingList(IEnumerable<Finding> findings)
    {
        _withSymptoms =
        [
            .. findings.Distinct().OrderByDescending(one => one.Kind.Severity).ThenBy(one => one.Machine is not null).ThenBy(one => one.Kind.IsShared),
        ];
        var firstOfKind = _withSymptoms.DistinctBy(one => one.Kind).ToHashSet();
        var explaining = _withSymptoms.Where(one => Causes.CanExplain(one.Kind)).ToArray();
        var unexplained = Array.FindAll(_withSymptoms, one => !IsRepeated(one) && !explaining.Any(cause => Causes.Explains(cause, one)));
        _causes = Array.FindAll(unexplained, one => one.Origin is null || unexplained.First(first => first.Origin == one.Origin).Kind == one.Kind);

        bool IsRepeated(Finding one) => one is { Kind.IsShared: true, Machine: not null } && !firstOfKind.Contains(one);
    }

    /// <summary>Whether <c>status</c> and <c>doctor</c> exit with 1.</summary>
    public bool HasFault => _causes.Any(one => one.IsFault);

    /// <summary>Returns the findings of at least this severity. Faults come first, and this machine comes before the others.</summary>
    public IEnumerable<Finding> AtLeast(Severity severity) => _causes.Where(one => one.Kind.Severity >= severity);

    /// <summary>Returns this machine's findings of these kinds, even if others explain them.</summary>
    public IEnumerable<Finding> Of(params FindingKind[] kinds) => _withSymptoms.Where(one => one.Machine is null && kinds.Contains(one.Kind));

    /// <summary>Whether a part of this machine fails only because of another finding.</summary>
    public bool IsSymptom(string subject) => _withSymptoms.Except(_causes).Any(one => one is { Machine: null, IsFault: true } && one.Subject == subject);

    /// <summary>Returns the first cause for which any of these calls fail on this machine. Null if they work.</summary>
    public Finding? FindObstacle(Calls calls)
    {
        var obstacle = _causes.Concat(_withSymptoms).FirstOrDefault(one => one.Machine is null && (one.Stops & calls) != Calls.None);
        while (obstacle is not null && Array.Find(_withSymptoms, one => Causes.Explains(one, obstacle)) is { } cause)
        {
            obstacle = cause;
        }

        return obstacle;
    }
}
