using System.Text.Json;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Evidence.Sections;
using Strongroom.Metrics;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Tests.Status;

public sealed partial class EveryFindingTests
{
    private const string Cause = "the cause names alice",
        Step = "Take this step.";

    public static TheoryData<string> Codes => [.. FindingKind.All.Select(kind => kind.Code)];

    [Theory]
    [MemberData(nameof(Codes))]
    public void Finding_reaches_every_output_that_its_severity_names(string code)
    {
        var kind = Assert.Single(FindingKind.All, one => one.Code == code);
        var findings = new FindingList([new(kind, "alice", Cause, Step)]);
        var metrics = MetricsText.Render(DeploymentHealth.ToMetrics(findings, "a"), [], ServersHelp.Of);
        (Severity From, string Text)[] outputs =
        [
            (Severity.Advice, Assert.Single(FindingText.Format(findings.AtLeast(Severity.Advice))).Text),
            (Severity.Note, JsonSerializer.Serialize(PrintedStatus.Of(new("/srv", 1, []), findings), PrintedJson.Default.PrintedStatus)),
            (Severity.Note, DeploymentHealth.ToConsole(findings).ToJsonString()),
            (Severity.Note, metrics),
            (Severity.Warning, Assert.Single(HealthStatements.Describe(findings)).Facts.ToJsonString()),
        ];

        Assert.All(outputs, output => Assert.Equal(kind.Severity >= output.From, output.Text.Contains(code, StringComparison.Ordinal)));
        Assert.Equal($"{kind.SeverityName} [{code}] {Cause}.\n  {Step}", outputs[0].Text);
        Assert.DoesNotContain("alice", metrics, StringComparison.Ordinal);
        Assert.Equal(kind.Severity == Severity.Fault, findings.HasFault);
        Assert.Equal(kind.Severity >= Severity.Warning, Read("monitoring/strongroom.rules.yml").Contains($"- alert: {kind.Alert}\n", StringComparison.Ordinal));
        foreach (var calls in new[] { Calls.Hsm, Calls.Aws, Calls.Vault, Calls.Kmip, Calls.Xks })
        {
            var fails = findings.HasFault && kind.Stops.HasFlag(calls);
            Assert.Equal((fails, fails), (findings.FindObstacle(calls) is not null, DeploymentHealth.FindOutage([code], calls) is not null));
            Assert.Null(new FindingList([new(kind, "", Cause) { Machine = "b" }]).FindObstacle(calls));
        }
    }

    [Fact]
    public void Manual_has_the_table_of_all_findings()
    {
        const string Page = "docs/reference/findings.md",
            Heading = "| code | severity | meaning | alert | what to do |\n|---|---|---|---|---|\n";
        var rows = FindingKind.All.Select(kind => $"| `{kind.Code}` | {kind.SeverityName} | {kind.Meaning} | {kind.Alert} | {WithLinks(kind.Step)} |\n");
        var wanted = Read(Page).Split(Heading)[0] + Heading + string.Concat(rows);
        if (Environment.GetEnvironmentVariable("STRONGROOM_WRITE_MANUAL") is not null)
        {
            File.WriteAllText(Path.Combine(Repository.Folder, Page), wanted);
        }

        Assert.True(wanted == Read(Page), $"{Page} is outdated. Run: STRONGROOM_WRITE_MANUAL=1 ./test AdminCli");
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Folder, file));

    private static string WithLinks(string text) => PagePath().Replace(text, "[$2](../$1/$2)");

    [GeneratedRegex(@"docs/(\w+)/([\w-]+\.md)")]
    private static partial Regex PagePath();
}
