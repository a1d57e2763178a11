using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.AdminCli.KmipServing;

/// <summary><c>strongroom kmip</c> serves KMIP and manages its objects. docs/use/kmip.md has instructions.</summary>
internal static class KmipCommand
{
    private static readonly string[] Headings = ["id", "scope", "names", "type", "algorithm", "state", "created", "deletion", "imported as"];
    private static readonly Option<int?> Port = new("--port")
    {
        Description = $"TCP port, on the endpoint's address (default: the present one, or {KmipSetup.DefaultPort})",
        HelpName = "PORT",
    };
    private static readonly Option<string?> Key = new("--kms-key")
    {
        Description = $"the KMS key for new scopes (default: the present one, or {KmipSetup.DefaultKey}, which is created)",
        HelpName = "KEY",
    };
    private static readonly Option<string> Client = NewOption.Required("--client", "the client whose scope gets the key", "NAME");
    private static readonly Argument<string> Name = new("NAME") { Description = "the name by which the client finds the key" };
    private static readonly Option<string?> Scope = new("--scope") { Description = "only the objects of this scope", HelpName = "SCOPE" };
    private static readonly Option<bool> Destroyed = new("--destroyed") { Description = "only destroyed objects, which can still be restored" };
    private static readonly Option<string?> ScopeOfId = new("--scope")
    {
        Description = "the object's scope; needed if several scopes have this id",
        HelpName = "SCOPE",
    };
    private static readonly Argument<string> Id = new("ID") { Description = "the object's id, as `kmip object list` shows it" };
    private static readonly Argument<string[]> NewNames = new("NEW-NAME")
    {
        Description = "one or more names by which clients find the object",
        Arity = ArgumentArity.OneOrMore,
    };
    private static readonly Option<bool> Compromised = new("--compromised") { Description = "mark the key as compromised" };
    private static readonly Option<bool> Force = new("--force") { Description = "destroy it although its scope has clients" };
    private static readonly Option<bool> AllowGet = new("--allow-get")
    {
        Description = "also undo the attributes Sensitive and Extractable, so that clients can fetch it",
    };
    private static readonly Option<bool> WithoutTakenNames = new("--without-taken-names")
    {
        Description = "restore a KMIP object even if it loses names that other objects have now",
    };
    private static readonly Option<bool> Activate = new("--activate") { Description = "also undo a revocation, so that the object is active" };

    public static Command Create() =>
        ExampleHelp.Group(
            "kmip",
            "Let databases and storage systems keep their keys here, through KMIP.",
            CreateSubcommand("enable", "Serve KMIP, with the endpoint's certificate.", example: "", EnableAsync, Port, Key),
            CreateSubcommand("disable", "Stop serving KMIP on all machines. Clients and objects are kept.", example: "", DisableAsync),
            KmipClientCommands.Create(),
            KmipScopeCommands.Create(),
            ExampleHelp.Group(
                "object",
                "Manage the keys and secrets of the clients.",
                CreateSubcommand(
                    "object create",
                    "Create an AES-256 key for a client that only fetches keys, such as Ceph.",
                    "objects --client gateway",
                    CreateKeyAsync,
                    Client,
                    Name,
                    CommandLineOptions.Json
                ),
                CreateSubcommand(
                    "object list",
                    "List the keys and secrets of KMIP clients.",
                    "--scope mysql",
                    ListAsync,
                    Scope,
                    Destroyed,
                    CommandLineOptions.Json
                ),
                CreateSubcommand("object rename", "Replace the names of an object.", "ID master", RenameAsync, Id, ScopeOfId, NewNames),
                CreateSubcommand(
                    "object revoke",
                    "Deactivate an object. Clients can still fetch it to read their data.",
                    "ID --compromised",
                    RevokeAsync,
                    Id,
                    ScopeOfId,
                    Compromised
                ),
                CreateSubcommand("object delete", "Destroy an object. It can be restored for 30 days.", "ID", DestroyAsync, Id, ScopeOfId, Force),
                CreateSubcommand(
                    "object restore",
                    "Undo the destruction of an object.",
                    "ID --activate",
                    RestoreAsync,
                    Id,
                    ScopeOfId,
                    Activate,
                    AllowGet,
                    WithoutTakenNames
                )
            )
        );

    /// <summary>Creates a subcommand that calls the KMS of DIR.</summary>
    /// <remarks>The help shows the example as <c>strongroom kmip NAME EXAMPLE</c>.</remarks>
    public static Command CreateSubcommand(
        string name,
        string purpose,
        string example,
        Func<ParseResult, KmsConnection, CancellationToken, Task> run,
        params Symbol[] options
    ) =>
        CommandLineOptions.Command(
            name.Split(' ')[^1],
            purpose,
            $"strongroom kmip {name} {example}".TrimEnd(),
            async (parsed, cancel) =>
            {
                using var kms = new KmsConnection(EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable));
                await run(parsed, kms, cancel);
            },
            [CommandLineOptions.Directory, .. options]
        );

    public static Cell TimeCell(JsonNode? unixSeconds) => unixSeconds is null ? "" : Cell.Time(DateTimeOffset.UnixEpoch.AddSeconds((double)unixSeconds));

    private static async Task EnableAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var settings = await new KmipSetup(parsed.Layout(), TimeProvider.System).ServeAsync(kms, parsed.GetValue(Port), parsed.GetValue(Key), cancel);
        Screen.Done($"KMIP is served at {settings.Listens}; the objects of new scopes are encrypted under {settings.Key}");
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "iam user create", "database"));
        Screen.Command(OwnCommand.In(parsed.Layout(), "kmip client create", "--user", "database"));
    }

    private static async Task CreateKeyAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var key = await kms.CallJsonAsync("CreateKmipKey", new() { ["ClientName"] = parsed.GetValue(Client), ["Name"] = parsed.GetValue(Name) }, cancel);
        Results.Print(parsed, "id", key.Text("ObjectId"));
    }

    private static async Task ListAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var filter = Members.Compact(new() { ["Scope"] = parsed.GetValue(Scope), ["OnlyDestroyed"] = parsed.GetValue(Destroyed) });
        var objects = await kms.ListAsync("ListKmipObjects", "Objects", filter, cancel);
        Results.Print(parsed, Headings, objects, RowOf);
    }

    private static Cell[] RowOf(JsonObject item) =>
        [
            item.Text("ObjectId"),
            item.Text("Scope"),
            Cell.List(item.Texts("Names")),
            item.Text("ObjectType"),
            $"{item["Algorithm"]}",
            item.Text("State"),
            TimeCell(item["CreationDate"]),
            TimeCell(item["DeletionDate"]),
            item.OptionalText("UniqueIdentifier") is { } importedId && importedId != item.Text("ObjectId") ? importedId : "",
        ];

    private static Task DisableAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        new KmipSetup(parsed.Layout(), TimeProvider.System).Disable();
        Screen.Done("all machines stop serving KMIP within seconds; clients and objects are kept");
        return Task.CompletedTask;
    }

    private static JsonObject ObjectRequest(ParseResult parsed) => new() { ["ObjectId"] = parsed.GetValue(Id), ["Scope"] = parsed.GetValue(ScopeOfId) };

    private static async Task RenameAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var request = ObjectRequest(parsed);
        request["Names"] = Members.Array(parsed.GetValue(NewNames)!.Select(name => (JsonNode)name));
        var renamed = await kms.CallJsonAsync("RenameKmipObject", request, cancel);
        Screen.Done($"{renamed["ObjectId"]} of the scope {renamed["Scope"]} has these names: {string.Join(", ", renamed.Texts("Names"))}");
    }

    private static async Task RevokeAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var request = ObjectRequest(parsed);
        request["Compromised"] = parsed.GetValue(Compromised);
        var revoked = await kms.CallJsonAsync("RevokeKmipObject", request, cancel);
        Screen.Done(
            $"{revoked["ObjectId"]} of the scope {revoked["Scope"]} is {revoked["State"]}. Revoking does not stop Get, so let its clients rotate their key"
        );
    }

    private static async Task DestroyAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var request = ObjectRequest(parsed);
        request["Force"] = parsed.GetValue(Force);
        var destroyed = await kms.CallJsonAsync("DestroyKmipObject", request, cancel);
        Screen.Done(
            $"{destroyed["ObjectId"]} of the scope {destroyed["Scope"]} is destroyed. You can undo this until {TimeCell(destroyed["DeletionDate"]).Text}:"
        );
        Screen.Command(OwnCommand.In(parsed.Layout(), "kmip object restore", destroyed.Text("ObjectId"), "--scope", destroyed.Text("Scope")));
    }

    private static async Task RestoreAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var request = ObjectRequest(parsed);
        request["Activate"] = parsed.GetValue(Activate);
        request["AllowGet"] = parsed.GetValue(AllowGet);
        request["KeepNames"] = !parsed.GetValue(WithoutTakenNames);
        var restored = await kms.CallJsonAsync("RestoreKmipObject", request, cancel);
        if (restored.Flag("WasCompromised") && parsed.GetValue(Activate))
        {
            Screen.Warning("The object was compromised, and clients can now encrypt new data with it.");
            Screen.Note("Let them rotate their key. Then revoke the object again, with --compromised.");
        }

        if (!restored.Flag("ForbidsGet"))
        {
            Screen.Done($"{restored["ObjectId"]} is restored in the scope {restored["Scope"]}, with the state {restored["State"]}");
        }
        else if (parsed.GetValue(AllowGet))
        {
            throw new RefusalException(
                $"{restored["ObjectId"]} was generated as sensitive or not extractable, and stays so. Its state is {restored["State"]}."
            );
        }
        else
        {
            Screen.Warning(
                $"{restored["ObjectId"]} is {restored["State"]}, but clients can't fetch it: it is sensitive or not extractable. To undo that, add --allow-get."
            );
        }

        if (restored.Texts("LostNames") is not [])
        {
            Screen.Warning($"It has lost these names, because other objects have them now: {string.Join(", ", restored.Texts("LostNames"))}");
        }

        if (restored.Text("State") is "Deactivated")
        {
            Screen.Line("Some clients accept only active keys. To undo the revocation too:");
            Screen.Command(OwnCommand.In(parsed.Layout(), "kmip object restore", restored.Text("ObjectId"), "--activate", "--scope", restored.Text("Scope")));
        }
    }
}
