using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.AdminCli.KmipServing;

/// <summary>The commands of <c>strongroom kmip</c> that manage clients and their certificates.</summary>
internal static class KmipClientCommands
{
    private static readonly Option<string> User = NewOption.Required("--user", "the IAM user whose permissions the client gets", "USER");
    private static readonly Argument<string?> NewName = new("NAME")
    {
        Description = "a name for the client (default: the user's name)",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string> Name = new("NAME") { Description = "the client" };
    private static readonly Option<string?> Out = new("--out")
    {
        Description = "folder for the client's files (default: kmip-NAME, or kmip-NAME-DATE for a renewal)",
        HelpName = "FOLDER",
    };
    private static readonly Option<string?> Scope = new("--scope")
    {
        Description = "clients with the same scope share their objects (default: the user's name)",
        HelpName = "SCOPE",
    };
    private static readonly Option<string?> Key = new("--kms-key")
    {
        Description = "the KMS key of a new scope (default: the key of `kmip enable`)",
        HelpName = "KEY",
    };
    private static readonly Option<int?> Days = new("--days")
    {
        Description = $"how long the certificate is valid (default: {KmipEnrolment.DefaultDays})",
        HelpName = "DAYS",
    };
    private static readonly Option<string?> Certificate = new("--client-cert")
    {
        Description = "register the client's own certificate, and generate no key",
        HelpName = "FILE",
    };
    private static readonly Option<string> For = new Option<string>("--for")
    {
        Description = $"print the settings for: {string.Join(", ", KmipConfiguration.Products)}",
        HelpName = "PRODUCT",
        DefaultValueFactory = _ => KmipConfiguration.Generic,
    }.AcceptOnlyFromAmong([.. KmipConfiguration.Products]);
    private static readonly Option<string?> Fingerprint = new("--fingerprint")
    {
        Description = "revoke only the certificate with this SHA-256 fingerprint",
        HelpName = "HEX",
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "client",
            "Manage the clients and their certificates.",
            KmipCommand.CreateSubcommand(
                "client create",
                "Create a certificate with the permissions of an IAM user, and print the client's settings.",
                "db1 --user mysql --for percona-mysql",
                CreateAsync,
                [User, NewName, Out, Scope, Key, Days, Certificate, For, CommandLineOptions.Json]
            ),
            KmipCommand.CreateSubcommand(
                "client renew",
                "Give a client a new certificate. Its older ones work until they expire or are revoked.",
                "db1",
                RenewAsync,
                [Name, Out, Days, Certificate, For, CommandLineOptions.Json]
            ),
            KmipCommand.CreateSubcommand(
                "client revoke",
                "Revoke a client, or one of its certificates. Its objects are kept.",
                "db1",
                RevokeAsync,
                Name,
                Fingerprint
            ),
            KmipCommand.CreateSubcommand("client list", "List the clients, with a row for each certificate.", example: "", ListAsync, CommandLineOptions.Json)
        );

    private static async Task CreateAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var user = parsed.GetValue(User)!;
        var enrolment = CreateEnrolment(parsed, kms, parsed.GetValue(NewName) ?? user);
        Print(parsed, await enrolment.CreateAsync(user, parsed.GetValue(Scope), parsed.GetValue(Key), cancel));
    }

    private static async Task RenewAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel) =>
        Print(parsed, await CreateEnrolment(parsed, kms, parsed.GetValue(Name)!).RenewAsync(cancel));

    private static async Task RevokeAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name);

        // OpenSSL prints fingerprints in upper case, with colons.
        var fingerprint = parsed.GetValue(Fingerprint)?.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
        await kms.CallJsonAsync("RevokeKmipClient", Members.Compact(new() { ["ClientName"] = name, ["Fingerprint"] = fingerprint }), cancel);
        var remainingClients = fingerprint is null ? [] : await kms.ListAsync("ListKmipClients", "Clients", [], cancel);
        var hasOtherCertificates = remainingClients.Exists(client => client.Text("ClientName") == name);
        Screen.Done($"{(hasOtherCertificates ? "this certificate of " : "")}the client {name} is revoked; its objects are kept");
    }

    private static async Task ListAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var rows =
            from client in await kms.ListAsync("ListKmipClients", "Clients", [], cancel)
            from certificate in client["Certificates"]!.AsArray()
            let user = client.Text("UserName") + (client.Flag("UserExists") ? "" : " (deleted)")
            select new Cell[]
            {
                client.Text("ClientName"),
                user,
                client.Text("Scope"),
                KmipCommand.TimeCell(certificate["NotAfter"]),
                $"{certificate["Fingerprint"]}",
                client.Text("KeyId").Split('/')[^1],
                KmipCommand.TimeCell(certificate["LastUsedDate"]),
            };
        Results.Print(parsed, ["name", "user", "scope", "expires", "fingerprint", "KMS key", "last used"], [.. rows]);
    }

    private static KmipEnrolment CreateEnrolment(ParseResult parsed, KmsConnection kms, string name) =>
        new(parsed.Layout(), kms, name, TimeProvider.System)
        {
            Folder = parsed.GetValue(Out),
            Days = parsed.GetValue(Days),
            OwnCertificate = parsed.GetValue(Certificate),
        };

    internal static void Print(ParseResult parsed, EnrolledKmipClient client)
    {
        var settings = client.Configuration;
        var product = parsed.GetValue(For)!;
        var expires = Cell.Time(client.Expires);
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["name"] = client.Name,
                ["user"] = client.User,
                ["scope"] = client.Scope,
                ["fingerprint"] = client.Fingerprint,
                ["expires"] = expires.Data,
                ["host"] = settings.Host,
                ["port"] = settings.Port,
                ["folder"] = Path.GetDirectoryName(settings.Authority),
                ["configuration"] = settings.LinesFor(product),
            };
            Results.Print(document);
        }
        else
        {
            Screen.Done($"the client {client.Name} has the scope {client.Scope}, and its certificate is valid until {expires.Text}");
            Screen.Line($"Copy the files to the client's machine. Then enter this in {KmipConfiguration.PlaceFor(product)}:");
            Screen.Lines($"\n{settings.LinesFor(product)}\n");
            foreach (var older in client.OlderFingerprints)
            {
                Screen.Line("When the client uses the new certificate, revoke the older one:");
                Screen.Command(OwnCommand.In(parsed.Layout(), "kmip client revoke", client.Name, "--fingerprint", older));
            }
        }

        if (client.PolicyCommand is { } command)
        {
            Screen.Warning($"The policies of the user {client.User} do not allow KMIP in the scope {client.Scope}. To allow it:");
            Screen.Note($"  $ {command}");
        }
    }
}
