using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Supervision;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Setup.Apply;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Apply;

/// <summary><c>strongroom apply</c> changes a deployment until it matches the description in a file. It shows the changes before it makes them.</summary>
internal static class ApplyCommand
{
    private static readonly Argument<string> Description = new("FILE") { Description = "describes the deployment; docs/operate/hsms.md has an example" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "don't ask for confirmation" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "apply",
            "Make the deployment match a file that describes its endpoint, HSMs and zones, backup locations and prices. Shows the plan and asks first. Parts that the file does not name are not changed.",
            "strongroom apply deployment.json",
            RunAsync,
            [Yes, .. CommandApprovals.Options, Description]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var file = Path.GetFullPath(parsed.GetValue(Description)!);
        using var approvals = new CommandApprovals(parsed);
        var credentials = new List<WireAdminWord>(); // ConfirmAndAskAdmins fills it before the plan's steps run
        var hasRunStep = false; // set by ReportStep
        try
        {
            var wanted = WantedDeployment.Read(file);
            approvals.ClusterId = wanted.Cluster?.Id;
            var hsms = new TerminalHsmCommands();
            var folder = Path.GetDirectoryName(file)!;
            var planner = new DeploymentPlan(layout, hsms, Screen.Progress, TimeProvider.System, folder, credentials);
            var plan = new AgreedPlan(
                async () => await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel),
                () => planner.ReadAsync(wanted, cancel),
                ConfirmAndAskAdmins
            );
            var isApplied = false;
            await approvals.RunWithRequestsAsync(async () => isApplied = await plan.RunAsync(ReportStep, cancel), cancel);
            if (!isApplied)
            {
                return 1;
            }

            if (!hasRunStep)
            {
                Screen.Done($"{layout.Root} is as {parsed.GetValue(Description)} says");
            }

            return 0;
        }
        catch (HsmRefusedException refusal) when (credentials.Count == 0 && refusal.Rv == Ckr.FunctionRejected)
        {
            throw new RefusalException($"An admin must approve changes of the cluster's HSMs: {refusal.Message}", "Repeat the command with --as admin.");
        }

        void ReportStep(PlannedStep step)
        {
            hasRunStep = true;
            Screen.Done(step.Text);
        }

        bool ConfirmAndAskAdmins(IReadOnlyList<PlannedStep> plan)
        {
            Screen.Heading($"To do in {layout.Root}:");
            foreach (var step in plan)
            {
                Screen.Line($"  - {step.Text}");
            }

            if (!parsed.GetValue(Yes) && !Question.Confirm("Go on?", "Nothing was done: there is no terminal to ask on. Repeat the command with --yes."))
            {
                return false;
            }

            if (credentials.Count == 0)
            {
                credentials.AddRange(approvals.AskAdminsIfChosen("to change the cluster's HSMs"));
            }

            return true;
        }
    }
}
