using System.Globalization;
using System.Text.Json;
using Strongroom.AdminCli.Certificates;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Development;
using Strongroom.Deployment.Findings;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.ServiceHost.Monitoring;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom status</c> shows the state of a deployment.</summary>
internal static class StatusCommand
{
    private static readonly Option<bool> Limits = new("--limits")
    {
        Description = "Also show the use of each limit on connections. --json always includes it.",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "status",
            "Show the state of every HSM and machine, and each finding with its next step. Exits with 1 if a finding is a fault.",
            "strongroom status --json",
            RunAsync,
            CommandLineOptions.Directory,
            Limits,
            CommandLineOptions.Json
        );

    /// <summary>Prints a status that another command has read, and returns its findings.</summary>
    public static FindingList Show(DeploymentStatus status)
    {
        var findings = DeploymentHealth.ReaderOf(new Layout(status.Directory)).AddFiles(status).Diagnose();
        Show(status, findings);
        return findings;
    }

    private static void Show(DeploymentStatus status, FindingList findings)
    {
        StatusTables.Show(status, findings);
        FindingText.Show(findings.AtLeast(Severity.Note), Screen.Line);
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var facts = await DeploymentHealth.ReaderOf(parsed.Layout()).ReadAsync(cancel);
        var findings = facts.Diagnose();
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(PrintedStatus.Of(facts.Status, findings), PrintedJson.Default.PrintedStatus));
        }
        else
        {
            Show(facts.Status, findings);
            if (parsed.GetValue(Limits))
            {
                StatusTables.ShowLimits(facts.Status);
            }
        }

        return findings.HasFault ? 1 : 0;
    }
}
