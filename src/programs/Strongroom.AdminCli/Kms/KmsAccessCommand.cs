using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Clients;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms access</c> prints the answer of the KMS's DescribeKeyAccess.</summary>
internal static class KmsAccessCommand
{
    private static readonly Argument<string> Key = new("KEY") { Description = "the key's id, ARN or alias/NAME" };

    public static Command Create()
    {
        var command = CommandLineOptions.Command(
            "access",
            "List who can use a KMS key, and on which conditions.",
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
        using var kms = new KmsConnection(EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable), retries: KmsRetries.Throttled);
        var report = await kms.CallJsonAsync("DescribeKeyAccess", new() { ["KeyId"] = parsed.GetValue(Key) }, cancel);
        var rows =
            from list in (string[])["Access", "OtherAccounts"]
            from one in report[list]!.AsArray().OfType<JsonObject>()
            select new Cell[]
            {
                one.Text("Principal"),
                one.Text("Through"),
                new(string.Join(", ", one.Texts("Actions"))) { Data = one["Actions"]!.DeepClone() },
                list == "Access"
                    ? one.OptionalText("Conditions") ?? ""
                    : $"at most, as denials and the other account's policies allow {one.OptionalText("Conditions")}".TrimEnd(),
            };
        Results.Print(parsed, ["principal", "through", "permissions", "conditions"], [.. rows]);
        if (report.Texts("MissingPermissions") is [_, ..] missing)
        {
            Screen.Note($"Grants or KMIP clients can give more access. To see them, you need {string.Join(" and ", missing)}.");
        }

        return 0;
    }
}
