using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom status</c> shows the state of a deployment.</summary>
internal static class StatusCommand
{
    // These are normal for some seconds after a start. The tables still show their causes.
    private static readonly FindingKind[] NormalAfterStart =
    [
        FindingKind.ServersSilent,
        FindingKind.EndpointFailing,
        FindingKind.KmsFailing,
        FindingKind.ServerFailing,
        FindingKind.MachineSilent,
    ];

    private static readonly Option<bool> Limits = new("--limits")
    {
        Description = "Also show the use of each limit on connections. --json always includes it.",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "status",
            "Show the state of every HSM and machine, and each finding with its next step. Exits with 1 if a finding is a fault.",
            "strongroom status --json",
            RunAsync,
            Limits,
            CommandLineOptions.Json
        );

    /// <summary>Prints the status after a command has started or unsealed HSMs. Returns its findings.</summary>
    public static FindingList Show(DeploymentStatus status)
    {
        var findings = DeploymentHealth.ReaderOf(new Layout(status.Directory)).AddFiles(status).Diagnose();
        StatusTables.Show(status, findings);
        FindingText.Show(findings.AtLeast(Severity.Note).Where(finding => !NormalAfterStart.Contains(finding.Kind)), Screen.Line);
        return findings;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var facts = await DeploymentHealth.ReaderOf(parsed.Layout()).ReadQuicklyAsync(cancel);
        var findings = facts.Diagnose();
        if (parsed.WantsJson())
        {
            Results.Print(PrintedStatus.Of(facts.Status, findings), PrintedJson.Default.PrintedStatus);
        }
        else
        {
            StatusTables.Show(facts.Status, findings);
            FindingText.Show(findings.AtLeast(Severity.Note), Screen.Line);
            if (parsed.GetValue(Limits))
            {
                StatusTables.ShowLimits(facts.Status);
            }
        }

        return findings.HasFault ? 1 : 0;
    }
}
