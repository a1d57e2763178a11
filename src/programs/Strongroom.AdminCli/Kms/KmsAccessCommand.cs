using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms access</c> prints the answer of the KMS's DescribeKeyAccess.</summary>
internal static class KmsAccessCommand
{
    private const string Denied = "Denied to this session";

    private static readonly Argument<string> Key = new("KEY") { Description = "the key's id, ARN or alias/NAME" };

    public static Command Create()
    {
        var command = CommandLineOptions.Command(
            "access",
            "List who has permissions for a KMS key, and on which conditions. It asks with the shell's AWS credentials, or those of DIR/env. They need kms:GetKeyPolicy and iam:SimulatePrincipalPolicy.",
            "strongroom kms access alias/orders",
            RunAsync,
            CommandLineOptions.Directory,
            CommandLineOptions.Json
        );
        command.Add(Key);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var access = EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable);
        var region = parsed.GetValue(Key)!.Split(':') is ["arn", _, "kms", var named, ..] && RegionName.IsValid(named) ? named : access.Region;
        using var kms = new KmsConnection(access with { Region = region }, retries: KmsRetries.Throttled);
        var report = await kms.CallJsonAsync("DescribeKeyAccess", new() { ["KeyId"] = parsed.GetValue(Key) }, cancel);
        var rows =
            from list in (string[])["Access", "OtherAccounts"]
            from one in report[list]!.AsArray().OfType<JsonObject>()
            select new Cell[]
            {
                one.Text("Principal"),
                one.Text("Through"),
                list == "Access"
                    ? one.OptionalText("Conditions") ?? ""
                    : $"at most, as denials and the other account's policies allow {one.OptionalText("Conditions")}".TrimEnd(),
                CellOf(one.Text("Through") == Denied ? [] : one.Texts("Actions")),
                CellOf(one.Text("Through") == Denied ? one.Texts("Actions") : []),
            };
        string[] headings = ["principal", "through", "conditions", "permissions", "denied"];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["key"] = report.Text("KeyArn"),
                    ["state"] = report.Text("KeyState"),
                    ["access"] = Results.ToJson(headings, [.. rows]),
                    ["missing_permissions"] = CellOf(report.Texts("MissingPermissions")).Data,
                    ["notes"] = CellOf(report.Texts("Notes")).Data,
                }
            );
            return 0;
        }

        Screen.Table(headings, [.. rows]);
        Array.ForEach([.. report.Texts("Notes")], note => Screen.Note(note));
        var state = report.Text("KeyState");
        if (state != "Enabled")
        {
            Screen.Note($"The key's state is {state}, so it can't be used now. The list shows the permissions.");
        }

        if (report.Texts("MissingPermissions") is [_, ..] missing)
        {
            Screen.Note($"Grants or KMIP clients can give more access. To see them, you need {string.Join(" and ", missing)}.");
        }

        return 0;
    }

    private static Cell CellOf(IEnumerable<string> names) => new(string.Join(", ", names)) { Data = new JsonArray([.. names.Select(name => (JsonNode)name)]) };
}
