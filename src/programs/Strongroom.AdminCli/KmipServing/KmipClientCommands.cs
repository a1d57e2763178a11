using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.AdminCli.KmipServing;

/// <summary>The commands of <c>strongroom kmip</c> that manage clients and their certificates.</summary>
internal static class KmipClientCommands
{
    private static readonly Option<string> User = new("--user", "--username")
    {
        Description = "the IAM user whose permissions the client gets",
        HelpName = "USER",
        Required = true,
    };
    private static readonly Option<string?> NewName = new("--name") { Description = "a name for the client (default: the user's name)", HelpName = "NAME" };
    private static readonly Option<string> Name = new("--name", "--client")
    {
        Description = "the client",
        HelpName = "NAME",
        Required = true,
    };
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
    private static readonly Option<string?> Key = new("--key")
    {
        Description = "the KMS key of a new scope (default: the key of `kmip serve`)",
        HelpName = "KEY",
    };
    private static readonly Option<int?> Days = new("--days")
    {
        Description = $"how long the certificate is valid (default: {KmipEnrolment.DefaultDays})",
        HelpName = "DAYS",
    };
    private static readonly Option<string?> Certificate = new("--certificate")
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

    public static IEnumerable<Command> Create() =>
        [
            KmipCommand.Of(
                "create-client",
                "Create a certificate with the permissions of an IAM user, and print the client's settings.",
                "--user mysql --name db1 --for percona-mysql",
                CreateAsync,
                [User, NewName, Out, Scope, Key, Days, Certificate, For, CommandLineOptions.Json]
            ),
            KmipCommand.Of(
                "renew-client",
                "Give a client a new certificate. Its older ones work until they expire or are revoked.",
                "--name db1",
                RenewAsync,
                [Name, Out, Days, Certificate, For, CommandLineOptions.Json]
            ),
            KmipCommand.Of("revoke-client", "Revoke a client, or one of its certificates. Its objects are kept.", "--name db1", RevokeAsync, Name, Fingerprint),
            KmipCommand.Of("list-clients", "List the clients, with a row for each certificate.", "", ListAsync, CommandLineOptions.Json),
        ];

    private static async Task CreateAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var user = parsed.GetValue(User)!;
        Print(parsed, await Enrolment(parsed, kms, parsed.GetValue(NewName) ?? user).CreateAsync(user, parsed.GetValue(Scope), parsed.GetValue(Key), cancel));
    }

    private static async Task RenewAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel) =>
        Print(parsed, await Enrolment(parsed, kms, parsed.GetValue(Name)!).RenewAsync(cancel));

    private static async Task RevokeAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        // OpenSSL prints fingerprints in upper case, with colons.
        var name = parsed.GetValue(Name);
        var fingerprint = parsed.GetValue(Fingerprint)?.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
        await kms.CallJsonAsync("RevokeKmipClient", Members.Compact(new() { ["ClientName"] = name, ["Fingerprint"] = fingerprint }), cancel);
        var isGone =
            fingerprint is null || !(await kms.ListAsync("ListKmipClients", "Clients", [], cancel)).Exists(client => client.Text("ClientName") == name);
        Screen.Done($"{(isGone ? "" : "this certificate of ")}the client {name} is revoked; its objects are kept");
    }

    private static async Task ListAsync(ParseResult parsed, KmsConnection kms, CancellationToken cancel)
    {
        var rows =
            from client in await kms.ListAsync("ListKmipClients", "Clients", [], cancel)
            from one in client["Certificates"]!.AsArray()
            let user = client.Text("UserName") + (client.Flag("UserExists") ? "" : " (deleted)")
            select new Cell[]
            {
                client.Text("ClientName"),
                user,
                client.Text("Scope"),
                KmipCommand.Time(one["NotAfter"]),
                $"{one["Fingerprint"]}",
                client.Text("KeyId").Split('/')[^1],
                KmipCommand.Time(one["LastUsedDate"]),
            };
        Results.Print(parsed, ["name", "user", "scope", "expires", "fingerprint", "KMS key", "last used"], [.. rows]);
    }

    private static KmipEnrolment Enrolment(ParseResult parsed, KmsConnection kms, string name) =>
        new(parsed.Layout(), kms, name, TimeProvider.System)
        {
            Folder = parsed.GetValue(Out),
            Days = parsed.GetValue(Days),
            OwnCertificate = parsed.GetValue(Certificate),
        };

    private static void Print(ParseResult parsed, EnrolledKmipClient client)
    {
        var settings = client.Configuration;
        var product = parsed.GetValue(For)!;
        var expires = Cell.Time(client.Expires);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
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
                }
            );
        }
        else
        {
            Screen.Done($"the client {client.Name} has the scope {client.Scope}, and its certificate is valid until {expires.Text}");
            Screen.Line($"Copy the files to the client's machine. Then enter this in {KmipConfiguration.PlaceFor(product)}:");
            Screen.Line($"\n{settings.LinesFor(product)}\n");
            foreach (var older in client.OlderFingerprints)
            {
                Screen.Line("When the client uses the new certificate, revoke the older one:");
                Screen.Command(OwnCommand.In(parsed.Layout(), "kmip revoke-client", "--name", client.Name, "--fingerprint", older));
            }
        }

        if (client.PolicyCommand is { } command)
        {
            Screen.Warning($"The policies of the user {client.User} do not allow KMIP in the scope {client.Scope}. To allow it:");
            Screen.Note($"  $ {command}");
        }
    }
}
