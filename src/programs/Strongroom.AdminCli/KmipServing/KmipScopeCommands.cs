using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;

namespace Strongroom.AdminCli.KmipServing;

/// <summary>The commands of <c>strongroom kmip</c> that manage scopes.</summary>
internal static class KmipScopeCommands
{
    private static readonly Argument<string> Scope = new("SCOPE") { Description = "the scope" };
    private static readonly Option<string> Key = NewOption.Required("--kms-key", "its new KMS key", "KEY");

    public static Command Create() =>
        ExampleHelp.Group(
            "scope",
            "Manage the scopes, in which clients share their objects.",
            KmipCommand.CreateSubcommand("scope list", "List the scopes with their KMS keys.", example: "", ListAsync, CommandLineOptions.Json),
            KmipCommand.CreateSubcommand(
                "scope set",
                "Encrypt all objects of a scope under another KMS key. Their content stays the same.",
                "mysql --kms-key alias/databases",
                MoveAsync,
                Scope,
                Key
            )
        );

    private static async Task ListAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var rows =
            from scope in await kms.ListAsync("ListKmipScopes", "Scopes", [], cancel)
            select new Cell[]
            {
                scope.Text("Scope"),
                Count(scope["ClientCount"]!),
                Count(scope["ObjectCount"]!),
                Cell.List(scope.Texts("KeyIds")),
                scope.Text("ScopeArn"),
            };
        Results.Print(parsed, ["name", "clients", "objects", "KMS keys", "ARN"], [.. rows]);

        static Cell Count(JsonNode number) => new($"{number}", Data: (int)number);
    }

    private static async Task MoveAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        JsonObject page = []; // Each call moves some objects. Its "After" says where the next call continues.
        do
        {
            var request = new JsonObject
            {
                ["Scope"] = parsed.GetValue(Scope),
                ["KeyId"] = parsed.GetValue(Key),
                ["After"] = page.OptionalText("After"),
            };
            page = await kms.CallJsonAsync("MoveKmipScope", Members.Compact(request), cancel);
        } while (page.ContainsKey("After"));

        Screen.Done($"all objects of the scope {page["Scope"]} are encrypted under {parsed.GetValue(Key)}");
        Screen.Line("Make a backup before you delete the old key. The objects in earlier backups need that key.");
    }
}
