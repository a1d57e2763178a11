namespace Strongroom.Deployment.Health.Findings;

/// <summary>A finding as one process sends it to another. Its next step is that of its kind.</summary>
public sealed record ReportedFinding(string Code, string Subject, string Text)
{
    public static ReportedFinding Of(Finding finding) => new(finding.Kind.Code, finding.Subject, finding.Text);

    public Finding ToFinding() => new(FindingKind.Find(Code) ?? FindingKind.CheckFailed, Subject, Text);
}
