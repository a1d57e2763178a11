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
            .. findings
                .Distinct()
                .OrderByDescending(finding => finding.Kind.Severity)
                .ThenBy(finding => finding.Machine is not null)
                .ThenBy(finding => finding.Kind.IsShared),
        ];
        var firstOfKind = _withSymptoms.DistinctBy(finding => finding.Kind).ToHashSet();
        var possibleCauses = _withSymptoms.Where(finding => Causes.CanExplain(finding.Kind)).ToArray();
        var unexplained = Array.FindAll(_withSymptoms, finding => !IsRepeated(finding) && !IsExplained(finding));
        _causes = Array.FindAll(unexplained, IsMostSevereOfOrigin);

        // Every machine reports a shared finding. Keep only the first one, and ignore the other machines' copies.
        bool IsRepeated(Finding finding) => finding is { Kind.IsShared: true, Machine: not null } && !firstOfKind.Contains(finding);

        bool IsExplained(Finding finding) => possibleCauses.Any(cause => Causes.Explains(cause, finding));

        // The findings are sorted by severity, so the first one with the same origin has the most severe kind.
        bool IsMostSevereOfOrigin(Finding finding) => finding.Origin is null || unexplained.First(other => other.Origin == finding.Origin).Kind == finding.Kind;
    }

    /// <summary>Whether <c>status</c> and <c>doctor</c> exit with 1.</summary>
    public bool HasFault => _causes.Any(finding => finding.IsFault);

    /// <summary>Returns the findings of at least this severity. Faults come first, and this machine comes before the others.</summary>
    public IEnumerable<Finding> AtLeast(Severity severity) => _causes.Where(cause => cause.Kind.Severity >= severity);

    /// <summary>Returns this machine's findings of these kinds, including mere symptoms of other findings.</summary>
    public IEnumerable<Finding> OfKinds(params FindingKind[] kinds) => _withSymptoms.Where(finding => finding.Machine is null && kinds.Contains(finding.Kind));

    /// <summary>Whether a part of this machine fails only because of another finding.</summary>
    public bool IsSymptom(string subject) =>
        _withSymptoms.Except(_causes).Any(finding => finding is { Machine: null, IsFault: true } && finding.Subject == subject);

    internal FindingList Without(FindingKind kind) => new(_withSymptoms.Where(finding => finding.Kind != kind));

    /// <summary>Returns the root cause that makes any of these calls fail on this machine. Null if they work.</summary>
    public Finding? FindObstacle(Calls calls)
    {
        var obstacle = _causes.Concat(_withSymptoms).FirstOrDefault(finding => finding.Machine is null && (finding.Stops & calls) != Calls.None);

        // Follow the chain of explanations back to the finding that nothing explains.
        while (obstacle is not null && Array.Find(_withSymptoms, candidate => Causes.Explains(candidate, obstacle)) is { } cause)
        {
            obstacle = cause;
        }

        return obstacle;
    }
}
