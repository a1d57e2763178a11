using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Metrics;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.Monitoring;

/// <summary>Connects the list of findings with the console's files and with the metrics.</summary>
public static class DeploymentHealth
{
    public const string Metric = "strongroom_findings";

    /// <summary>Creates the health reader for all outputs, so that they observe the same things.</summary>
    public static HealthReader ReaderOf(Layout layout, TimeProvider? time = null) =>
        new(layout, time ?? TimeProvider.System, new ConsoleFiles(layout).Certificates, new SharedConsole(layout));

    /// <summary>Counts the findings by code. Subjects and causes are left out: they can name users and keys.</summary>
    /// <param name="own">The name of this machine.</param>
    public static Counter[] ToMetrics(FindingList findings, string own) =>
        [
            .. from finding in findings.AtLeast(Severity.Note)
            let machine = finding.Kind.IsShared ? "" : MetricsServer.ToLabelValue(finding.Machine ?? own)
            group finding by $"code=\"{finding.Kind.Code}\",severity=\"{finding.Kind.SeverityName}\",of=\"{machine}\",alert=\"{finding.Kind.Alert}\"" into byLabels
            select new Counter($"{Metric}{{{byLabels.Key}}}", (ulong)byLabels.Count(), IsGauge: true),
        ];

    /// <summary>Returns the machine's first fault that stops these calls, for a health URL; else null.</summary>
    public static Trouble? FindOutage(IEnumerable<string> codes, Calls calls)
    {
        var outage = codes.Select(FindingKind.Find).FirstOrDefault(kind => kind?.Stops.HasFlag(calls) == true);
        return outage is null ? null : new(outage.Clause);
    }

    public static JsonArray ToConsole(FindingList findings) =>
        Members.Array(
            findings
                .AtLeast(Severity.Note)
                .Select(finding => new JsonObject
                {
                    ["Code"] = finding.Kind.Code,
                    ["Text"] = finding.Text,
                    ["Summary"] = finding.Summary,
                    ["NewCluster"] = finding.NewCluster,
                    ["Remedy"] = finding.Remedy,
                    ["IsFault"] = finding.IsFault,
                    ["IsNote"] = finding.Kind.Severity == Severity.Note,
                })
        );
}
