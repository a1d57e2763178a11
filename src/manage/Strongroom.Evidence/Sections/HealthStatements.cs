using System.Text.Json.Nodes;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Evidence.Sections;

/// <summary>The deployment's findings while the evidence was collected.</summary>
public static class HealthStatements
{
    public static EvidenceStatement[] Describe(FindingList findings)
    {
        var allIsWell = new EvidenceStatement("The deployment has no fault and no warning.", EvidenceStatement.Observed, []);
        return [.. findings.AtLeast(Severity.Warning).Select(Describe).DefaultIfEmpty(allIsWell)];
    }

    private static EvidenceStatement Describe(Finding finding) =>
        EvidenceStatement.Warning(
            $"{finding.Kind.Severity}: {finding.Text.TrimEnd('.')}.",
            EvidenceStatement.Observed,
            new JsonObject
            {
                ["code"] = finding.Kind.Code,
                ["severity"] = finding.Kind.SeverityName,
                ["subject"] = finding.Subject,
            }
        );
}
