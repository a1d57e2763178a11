using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;

namespace Strongroom.AdminCli.KmipServing;

/// <summary>The commands of <c>strongroom kmip</c> that manage scopes.</summary>
internal static class KmipScopeCommands
{
    private static readonly Option<string> Scope = new("--scope")
    {
        Description = "the scope",
        HelpName = "SCOPE",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "its new KMS key",
        HelpName = "KEY",
        Required = true,
    };

    public static IEnumerable<Command> Create() =>
        [
            KmipCommand.Of("list-scopes", "List the scopes with their KMS keys.", "", ListAsync, CommandLineOptions.Json),
            KmipCommand.Of(
                "move-scope",
                "Encrypt all objects of a scope under another KMS key. Their content stays the same.",
                "--scope mysql --key alias/databases",
                MoveAsync,
                Scope,
                Key
            ),
        ];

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
        JsonObject moved = [];
        do
        {
            var request = new JsonObject
            {
                ["Scope"] = parsed.GetValue(Scope),
                ["KeyId"] = parsed.GetValue(Key),
                ["After"] = moved.OptionalText("After"),
            };
            moved = await kms.CallJsonAsync("MoveKmipScope", Members.Compact(request), cancel);
        } while (moved.ContainsKey("After"));

        Screen.Done($"all objects of the scope {moved["Scope"]} are encrypted under {parsed.GetValue(Key)}");
        Screen.Line("Make a backup before you delete the old key. The objects in earlier backups need that key.");
    }
}
