using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.KmipServing;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom kmip</c> serves KMIP and manages its objects. docs/use/kmip.md has instructions.</summary>
internal static class KmipCommand
{
    private static readonly string[] Headings = ["id", "scope", "names", "type", "algorithm", "state", "created", "deletion"];
    private static readonly Option<int?> Port = new("--port")
    {
        Description = $"TCP port, on the endpoint's address (default: the present one, or {KmipSetup.DefaultPort})",
        HelpName = "PORT",
    };
    private static readonly Option<string?> Key = new("--key")
    {
        Description = $"the KMS key for new clients (default: the present one, or {KmipSetup.DefaultKey}, which is created)",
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
    private static readonly Option<string> Id = new("--id")
    {
        Description = "the object's unique identifier",
        HelpName = "ID",
        Required = true,
    };
    private static readonly Option<bool> Activate = new("--activate") { Description = "also undo a revocation, so that the object is active" };

    public static Command Create()
    {
        var group = new Command("kmip", "Let databases and storage systems keep their keys here, through KMIP.");
        Command[] commands =
        [
            Of("serve", "Serve KMIP, with the endpoint's certificate.", "", ServeAsync, Port, Key),
            .. KmipClientCommands.Create(),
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
            Of("destroy", "Destroy an object whose scope has no client. It can be restored for 30 days.", "--id ID", DestroyAsync, Id),
            Of("restore", "Undo the destruction of an object.", "--id ID --activate", RestoreAsync, Id, Activate),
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
        Screen.Done($"KMIP is served at {settings.Listens}; the objects of new clients are encrypted under {settings.Key}");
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
        ];

    // Clients choose the names, so they can contain control characters.
    private static Cell Names(JsonObject one, string member)
    {
        var names = Cell.List(one.Texts(member));
        return names with { Text = Printable.Text(names.Text) };
    }

    private static async Task DestroyAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var destroyed = await kms.CallJsonAsync("DestroyKmipObject", new() { ["ObjectId"] = parsed.GetValue(Id) }, cancel);
        Screen.Done($"{destroyed["ObjectId"]} is destroyed. You can undo this until {Time(destroyed["DeletionDate"]).Text}:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "kmip restore", "--id", destroyed.Text("ObjectId")));
    }

    private static async Task RestoreAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var restored = await kms.CallJsonAsync(
            "RestoreKmipObject",
            new() { ["ObjectId"] = parsed.GetValue(Id), ["Activate"] = parsed.GetValue(Activate) },
            cancel
        );
        Screen.Done($"{restored["ObjectId"]} is available in the scope {restored["Scope"]}, with the state {restored["State"]}");
        if (restored.Texts("LostNames") is not [])
        {
            Screen.Warning($"It has lost these names, because other objects have them now: {Names(restored, "LostNames").Text}");
        }

        if (restored.Text("State") is "Deactivated" or "Compromised")
        {
            Screen.Line("Some clients accept only active keys. To undo the revocation too:");
            Screen.Command(OwnCommand.In(parsed.Layout(), "kmip restore", "--id", restored.Text("ObjectId"), "--activate"));
        }
    }
}
