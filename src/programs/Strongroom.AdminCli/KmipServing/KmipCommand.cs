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
    private static readonly Option<string?> Key = new("--key")
    {
        Description = $"the KMS key for new scopes (default: the present one, or {KmipSetup.DefaultKey}, which is created)",
        HelpName = "KEY",
    };
    private static readonly Option<string> Client = new("--client")
    {
        Description = "the client whose scope gets the key",
        HelpName = "NAME",
        Required = true,
    };
    private static readonly Option<string> Name = new("--name")
    {
        Description = "the name by which the client finds the key",
        HelpName = "NAME",
        Required = true,
    };
    private static readonly Option<string?> Scope = new("--scope") { Description = "only the objects of this scope", HelpName = "SCOPE" };
    private static readonly Option<bool> Destroyed = new("--destroyed") { Description = "only destroyed objects, which can still be restored" };
    private static readonly Option<string?> ScopeOfId = new("--scope")
    {
        Description = "the object's scope; needed if several scopes have this id",
        HelpName = "SCOPE",
    };
    private static readonly Option<string> Id = new("--id")
    {
        Description = "the object's id, as `kmip list-objects` shows it",
        HelpName = "ID",
        Required = true,
    };
    private static readonly Option<string[]> NewNames = new("--name")
    {
        Description = "a name by which clients find the object. Repeat the option for several names",
        HelpName = "NAME",
        Required = true,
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

    public static Command Create()
    {
        var group = new Command("kmip", "Let databases and storage systems keep their keys here, through KMIP.");
        Command[] commands =
        [
            Of("serve", "Serve KMIP, with the endpoint's certificate.", "", ServeAsync, Port, Key),
            Of("disable", "Stop serving KMIP on all machines. Clients and objects are kept.", "", DisableAsync),
            .. KmipClientCommands.Create(),
            .. KmipScopeCommands.Create(),
            Of(
                "create-key",
                "Create an AES-256 key for a client that only fetches keys, such as Ceph.",
                "--client gateway --name objects",
                CreateKeyAsync,
                Client,
                Name,
                CommandLineOptions.Json
            ),
            Of("list-objects", "List the keys and secrets of KMIP clients.", "--scope mysql", ListAsync, Scope, Destroyed, CommandLineOptions.Json),
            Of("rename", "Replace the names of an object.", "--id ID --name master", RenameAsync, Id, ScopeOfId, NewNames),
            Of(
                "revoke",
                "Deactivate an object. Clients can still fetch it to read their data.",
                "--id ID --compromised",
                RevokeAsync,
                Id,
                ScopeOfId,
                Compromised
            ),
            Of("destroy", "Destroy an object. It can be restored for 30 days.", "--id ID", DestroyAsync, Id, ScopeOfId, Force),
            Of("restore", "Undo the destruction of an object.", "--id ID --activate", RestoreAsync, Id, ScopeOfId, Activate, AllowGet, WithoutTakenNames),
        ];
        Array.ForEach(commands, group.Add);
        return ExampleHelp.Add(group, "strongroom kmip serve");
    }

    /// <summary>Creates a subcommand that calls the KMS of DIR.</summary>
    /// <param name="example">The options of its example.</param>
    public static Command Of(
        string name,
        string purpose,
        string example,
        Func<ParseResult, KmsConnection, CancellationToken, Task> run,
        params Option[] options
    ) =>
        CommandLineOptions.Command(
            name,
            purpose,
            $"strongroom kmip {name} {example}".TrimEnd(),
            async (parsed, cancel) =>
            {
                using var kms = new KmsConnection(
                    EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable),
                    retries: KmsRetries.Throttled
                );
                await run(parsed, kms, cancel);
                return 0;
            },
            [CommandLineOptions.Directory, .. options]
        );

    public static Cell Time(JsonNode? seconds) => seconds is null ? "" : Cell.Time(DateTimeOffset.UnixEpoch.AddSeconds((double)seconds));

    private static async Task ServeAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var settings = await new KmipSetup(parsed.Layout(), TimeProvider.System).ServeAsync(kms, parsed.GetValue(Port), parsed.GetValue(Key), cancel);
        Screen.Done($"KMIP is served at {settings.Listens}; the objects of new scopes are encrypted under {settings.Key}");
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "iam user create", "--user", "database"));
        Screen.Command(OwnCommand.In(parsed.Layout(), "kmip create-client", "--user", "database"));
    }

    private static async Task CreateKeyAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var key = await kms.CallJsonAsync("CreateKmipKey", new() { ["ClientName"] = parsed.GetValue(Client), ["Name"] = parsed.GetValue(Name) }, cancel);
        Results.Print(parsed, "id", key.Text("ObjectId"));
    }

    private static async Task ListAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var filter = Members.Compact(new() { ["Scope"] = parsed.GetValue(Scope), ["OnlyDestroyed"] = parsed.GetValue(Destroyed) });
        Results.Print(parsed, Headings, [.. (await kms.ListAsync("ListKmipObjects", "Objects", filter, cancel)).Select(Row)]);
    }

    private static Cell[] Row(JsonObject one) =>
        [
            one.Text("ObjectId"),
            one.Text("Scope"),
            Names(one, "Names"),
            one.Text("ObjectType"),
            $"{one["Algorithm"]}",
            one.Text("State"),
            Time(one["CreationDate"]),
            Time(one["DeletionDate"]),
            one.OptionalText("UniqueIdentifier") is { } own && own != one.Text("ObjectId") ? own : "",
        ];

    // Clients choose the names, so they can contain control characters.
    private static Cell Names(JsonObject one, string member)
    {
        var names = Cell.List(one.Texts(member));
        return names with { Text = Printable.Text(names.Text) };
    }

    private static Task DisableAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        new KmipSetup(parsed.Layout(), TimeProvider.System).Disable();
        Screen.Done("all machines stop serving KMIP within seconds; clients and objects are kept");
        return Task.CompletedTask;
    }

    private static async Task RenameAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var names = Members.Array(parsed.GetValue(NewNames)!.Select(name => (JsonNode)name));
        var renamed = await kms.CallJsonAsync(
            "RenameKmipObject",
            new()
            {
                ["ObjectId"] = parsed.GetValue(Id),
                ["Scope"] = parsed.GetValue(ScopeOfId),
                ["Names"] = names,
            },
            cancel
        );
        Screen.Done($"{renamed["ObjectId"]} of the scope {renamed["Scope"]} has these names: {Names(renamed, "Names").Text}");
    }

    private static async Task RevokeAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var revoked = await kms.CallJsonAsync(
            "RevokeKmipObject",
            new()
            {
                ["ObjectId"] = parsed.GetValue(Id),
                ["Scope"] = parsed.GetValue(ScopeOfId),
                ["Compromised"] = parsed.GetValue(Compromised),
            },
            cancel
        );
        Screen.Done(
            $"{revoked["ObjectId"]} of the scope {revoked["Scope"]} is {revoked["State"]}. Revoking does not stop Get, so let its clients rotate their key"
        );
    }

    private static async Task DestroyAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var destroyed = await kms.CallJsonAsync(
            "DestroyKmipObject",
            new()
            {
                ["ObjectId"] = parsed.GetValue(Id),
                ["Scope"] = parsed.GetValue(ScopeOfId),
                ["Force"] = parsed.GetValue(Force),
            },
            cancel
        );
        Screen.Done($"{destroyed["ObjectId"]} of the scope {destroyed["Scope"]} is destroyed. You can undo this until {Time(destroyed["DeletionDate"]).Text}:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "kmip restore", "--id", destroyed.Text("ObjectId"), "--scope", destroyed.Text("Scope")));
    }

    private static async Task RestoreAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var restored = await kms.CallJsonAsync(
            "RestoreKmipObject",
            new()
            {
                ["ObjectId"] = parsed.GetValue(Id),
                ["Scope"] = parsed.GetValue(ScopeOfId),
                ["Activate"] = parsed.GetValue(Activate),
                ["AllowGet"] = parsed.GetValue(AllowGet),
                ["KeepNames"] = !parsed.GetValue(WithoutTakenNames),
            },
            cancel
        );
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
            Screen.Warning($"It has lost these names, because other objects have them now: {Names(restored, "LostNames").Text}");
        }

        if (restored.Text("State") is "Deactivated" or "Compromised")
        {
            Screen.Line("Some clients accept only active keys. To undo the revocation too:");
            Screen.Command(OwnCommand.In(parsed.Layout(), "kmip restore", "--id", restored.Text("ObjectId"), "--activate", "--scope", restored.Text("Scope")));
        }
    }
}
