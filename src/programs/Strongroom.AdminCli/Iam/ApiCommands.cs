using Strongroom.Deployment.Setup.Development;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam api</c> turns the IAM API on and off at all servers.</summary>
internal static class ApiCommands
{
    public static Command Create() =>
        ExampleHelp.Add(
            new Command("api", "Turn AWS's IAM API on or off, for Terraform and `aws iam`.")
            {
                CommandLineOptions.Command(
                    "enable",
                    "Serve the IAM API. Policies that allow all actions then also allow changes of permissions.",
                    "strongroom iam api enable",
                    EnableAsync,
                    CommandLineOptions.Directory
                ),
                CommandLineOptions.Command(
                    "disable",
                    "Stop serving the IAM API. Users, roles and policies stay.",
                    "strongroom iam api disable",
                    DisableAsync,
                    CommandLineOptions.Directory
                ),
                CommandLineOptions.Command(
                    "show",
                    "Show whether the IAM API is on, and whose policies allow changes through it.",
                    "strongroom iam api show",
                    Show,
                    CommandLineOptions.Directory
                ),
            },
            "strongroom iam api show"
        );

    private static async Task<int> EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunAsync(parsed, "EnableIamApi", cancel);
        return await Show(parsed, cancel);
    }

    private static async Task<int> DisableAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (IsAlwaysOn(parsed))
        {
            throw new RefusalException("In development mode, the IAM API is always on.");
        }

        await IamCommand.RunAsync(parsed, "DisableIamApi", cancel);
        Screen.Done("the IAM API is off");
        return 0;
    }

    private static Task<int> Show(ParseResult parsed, CancellationToken cancel)
    {
        var known = IamCommand.Open(parsed).Read();
        Screen.Line($"The IAM API is {(known.Record.ServesApi || IsAlwaysOn(parsed) ? "on" : "off")}.");
        Screen.Table(["has a policy that allows changes through it"], [.. Aws.Iam.IamWriters.Find(known.Record).Select(arn => new Cell[] { arn })]);
        return Task.FromResult(0);
    }

    private static bool IsAlwaysOn(ParseResult parsed) => DeploymentFile.Read(parsed.Layout()).Hsms.Any(hsm => DevelopmentMode.IsOf(hsm.Cluster));
}
