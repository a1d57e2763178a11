namespace Strongroom.WebConsole.Overview;

/// <summary>The details behind the overview: the cause and remedy of each problem, and all parts of the deployment.</summary>
internal static class HealthPage
{
    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var report = await visit.CallAsync("strongroom", "DescribeDeployment", []);
        var problems = report.Items("Findings").OrderByDescending(finding => finding.Flag("IsFault")).Select(RenderFinding);
        var rows = report
            .Items("Parts")
            .Select(part => new[] { NameOf(part), Badge(part.Text("State")), Id(part.Text("Cluster")), Below(part.Text("Detail"), part.Text("Note")) });
        var parts = Card("Parts", Table(["Part", "State", "Cluster", "Details"], rows, "The deployment has no parts."));
        return new Page(OverviewPage.Section, "Health of the deployment", Join(problems.Append(parts)))
        {
            Parent = (OverviewPage.Section, "./"),
            Commands = ["strongroom status", "strongroom doctor"],
        };
    }

    private static string NameOf(JsonNode part) => (part.Text("Kind") == "backups" ? "Backups in " : "") + part.Text("Name");

    private static Html RenderFinding(JsonNode finding)
    {
        var description = H($"<p><code>{finding.Text("Code")}</code> {finding.Text("Text")}</p>");
        var remedy = Join(Hint("On the deployment's machine:"), Code(finding.Text("Remedy")));
        var milderLevel = finding.Flag("IsNote") ? "Note" : "Warning";
        var badge = finding.Flag("IsFault") ? Badge("Fault", "bad") : Badge(milderLevel);
        return Card(finding.Text("Summary"), Join(description, When(finding["Remedy"] is not null, remedy)), badge);
    }
}
