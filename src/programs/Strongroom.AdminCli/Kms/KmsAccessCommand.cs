using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms access show</c> prints the answer of the KMS's DescribeKeyAccess.</summary>
internal static class KmsAccessCommand
{
    private const string Denied = "Denied to this session";

    private static readonly Argument<string> Key = new("KEY") { Description = "the key's id, ARN or alias/NAME" };

    public static Command Create() =>
        ExampleHelp.Group(
            "access",
            "Show who has permissions for a KMS key.",
            DeploymentCommand.Create(
                "show",
                "List who has permissions for a KMS key, and on which conditions. It asks with the shell's AWS credentials, or those of DIR/env. They need kms:GetKeyPolicy and iam:SimulatePrincipalPolicy.",
                "strongroom kms access show alias/orders",
                RunAsync,
                [CommandLineOptions.Json, Key]
            )
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var access = EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable);
        var keyParts = parsed.GetValue(Key)!.Split(':');
        var region = keyParts is ["arn", _, "kms", var arnRegion, ..] && RegionName.IsValid(arnRegion) ? arnRegion : access.Region;
        using var kms = new KmsConnection(access with { Region = region });
        var report = await kms.CallJsonAsync("DescribeKeyAccess", new() { ["KeyId"] = parsed.GetValue(Key) }, cancel);
        var rows =
            from section in (string[])["Access", "OtherAccounts"]
            from entry in report[section]!.AsArray().OfType<JsonObject>()
            let isDenial = entry.Text("Through") == Denied
            let conditions = entry.OptionalText("Conditions") ?? ""
            let permittedActions = Cell.List(isDenial ? [] : entry.Texts("Actions"))
            let deniedActions = Cell.List(isDenial ? entry.Texts("Actions") : [])
            select new Cell[]
            {
                entry.Text("Principal"),
                entry.Text("Through"),
                section == "Access" ? conditions : $"at most, as denials and the other account's policies allow {conditions}".TrimEnd(),
                permittedActions,
                deniedActions,
            };
        string[] headings = ["principal", "through", "conditions", "permissions", "denied"];
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["key"] = report.Text("KeyArn"),
                ["state"] = report.Text("KeyState"),
                ["access"] = Results.ToJson(headings, [.. rows]),
                ["missing_permissions"] = Cell.List(report.Texts("MissingPermissions")).Data,
                ["notes"] = Cell.List(report.Texts("Notes")).Data,
            };
            Results.Print(document);
            return;
        }

        Screen.Table(headings, [.. rows]);
        Array.ForEach([.. report.Texts("Notes")], Screen.Note);
        var state = report.Text("KeyState");
        if (state != "Enabled")
        {
            Screen.Note($"The key's state is {state}, so it can't be used now. The list shows the permissions.");
        }

        if (report.Texts("MissingPermissions") is [_, ..] missing)
        {
            Screen.Note($"Grants or KMIP clients can give more access. To see them, you need {string.Join(" and ", missing)}.");
        }
    }
}
