using System.Text.Json.Nodes;
using Strongroom.Deployment.Diagnosis;
using Strongroom.Deployment.Status;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom doctor</c> checks the machine and the deployment, and says how to fix what is wrong.</summary>
internal static class DoctorCommand
{
    public static Command Create() =>
        CommandLineOptions.Command(
            "doctor",
            "Find problems that keep HSMs from running on this machine, and say how to fix them. Changes nothing. Exits with 1 if something does not work.",
            "strongroom doctor --dir /srv/strongroom",
            RunAsync,
            CommandLineOptions.Directory,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var searchPath = Environment.GetEnvironmentVariable("PATH") ?? "";
        var findings = await Doctor.RunAsync(
            layout,
            new CertificateTable(layout, new ConsoleFiles(layout).Certificates),
            searchPath,
            TimeProvider.System,
            cancel
        );
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                parsed,
                ["text", "remedy", "fault"],
                [.. findings.Select(finding => new Cell[] { finding.Text, finding.Remedy ?? "", new("", Data: JsonValue.Create(finding.IsFault)) })]
            );
            return findings.Any(finding => finding.IsFault) ? 1 : 0;
        }

        foreach (var finding in findings.OrderBy(finding => finding.IsFault).ThenBy(finding => finding.Remedy is not null))
        {
            if (finding.Remedy is null)
            {
                Screen.Done(finding.Text);
            }
            else if (finding.IsFault)
            {
                Screen.Error(finding.Text, finding.Remedy);
            }
            else
            {
                Screen.Warning($"{finding.Text}\n    {finding.Remedy}");
            }
        }

        return findings.Any(finding => finding.IsFault) ? 1 : 0;
    }
}
