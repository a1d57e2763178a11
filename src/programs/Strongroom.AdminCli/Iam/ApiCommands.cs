using System.Text.Json.Nodes;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam enable</c> and <c>disable</c> turn the IAM API on and off at all servers.</summary>
internal static class ApiCommands
{
    public static Command[] Create() =>
        [
            DeploymentCommand.Create(
                "enable",
                "Serve AWS's IAM API, for Terraform and `aws iam`. Policies are always enforced, even without it. "
                    + "With it, policies that allow all actions also allow changes of permissions.",
                "strongroom iam enable",
                EnableAsync
            ),
            DeploymentCommand.Create(
                "disable",
                "Stop serving AWS's IAM API. Users, roles and policies stay, and policies are still enforced.",
                "strongroom iam disable",
                DisableAsync
            ),
            DeploymentCommand.Create(
                "show",
                "Show whether AWS's IAM API is on, and whose policies allow changes through it. Policies are always enforced.",
                "strongroom iam show",
                Show,
                CommandLineOptions.Json
            ),
        ];

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, "EnableIamApi", cancel);
        Show(parsed);
    }

    private static async Task DisableAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (IsAlwaysOn(parsed))
        {
            throw new RefusalException("In development mode, the IAM API is always on.");
        }

        await IamCommand.RunOperationAsync(parsed, "DisableIamApi", cancel);
        Screen.Done("the IAM API is off");
    }

    private static void Show(ParseResult parsed)
    {
        var record = IamCommand.ReadRecord(parsed);
        var isOn = record.ServesApi || IsAlwaysOn(parsed);
        var writers = Aws.Iam.IamWriters.Find(record);
        if (parsed.WantsJson())
        {
            Results.Print(new JsonObject { ["enabled"] = isOn, ["writers"] = Cell.List(writers).Data });
        }
        else
        {
            Screen.Line($"The IAM API is {(isOn ? "on" : "off")}.");
            const string Heading = "users, groups and roles whose policies allow changes through the API";
            Screen.Table([Heading], writers, arn => [arn]);
        }
    }

    private static bool IsAlwaysOn(ParseResult parsed) =>
        DeploymentFile.Read(parsed.Layout()).Hsms.Any(hsm => DevelopmentMode.IsDevelopmentCluster(hsm.Cluster));
}
