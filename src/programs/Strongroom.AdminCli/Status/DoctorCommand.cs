using Strongroom.Deployment.Health.Findings;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom doctor</c> checks the machine and the deployment, and says how to fix what is wrong.</summary>
internal static class DoctorCommand
{
    public static Command Create() =>
        DeploymentCommand.Create(
            "doctor",
            "Find problems that keep HSMs from running on this machine, and say how to fix them. Changes nothing. Exits with 1 if something does not work.",
            "strongroom doctor --dir /srv/strongroom",
            RunAsync,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var findings = await DeploymentHealth.ReaderOf(parsed.Layout()).ExamineAsync(Environment.GetEnvironmentVariable("PATH") ?? "", cancel);
        if (parsed.WantsJson())
        {
            Results.Print([.. findings.AtLeast(Severity.Ok).Select(PrintedFinding.Of)], PrintedJson.Default.PrintedFindingArray);
        }
        else
        {
            foreach (var passed in findings.OfKinds(FindingKind.Passed))
            {
                Screen.Done(passed.Text);
            }

            // The faults come last, so that they stay on the screen.
            FindingText.Show(findings.AtLeast(Severity.Advice).OrderBy(finding => finding.Kind.Severity), Screen.Warning);
        }

        return findings.HasFault ? 1 : 0;
    }
}
