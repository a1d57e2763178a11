using Strongroom.Deployment.Health.Findings;

namespace Strongroom.AdminCli.Status;

/// <summary>A <see cref="Finding"/> in the JSON of <c>status</c> and <c>doctor</c>.</summary>
internal sealed record PrintedFinding(string Text, string Remedy, bool Fault, string Code, string Severity, string Subject, string? Machine)
{
    public static PrintedFinding Of(Finding finding) =>
        new(finding.Text, finding.Remedy ?? "", finding.IsFault, finding.Kind.Code, finding.Kind.SeverityName, finding.Subject, finding.Machine);
}
