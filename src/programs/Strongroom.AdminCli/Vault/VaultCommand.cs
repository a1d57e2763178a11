using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Strongroom.AdminCli.Endpoint;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Kms;
using Strongroom.Vault;

namespace Strongroom.AdminCli.Vault;

/// <summary><c>strongroom vault</c> lets storage software use KMS keys if it supports HashiCorp Vault. docs/use/vault-api.md has instructions.</summary>
internal static partial class VaultCommand
{
    private const int MostTokens = 1000;
    private static readonly Option<int> Port = new("--port")
    {
        Description = "TCP port, on the endpoint's address",
        HelpName = "PORT",
        DefaultValueFactory = _ => 8200,
    };
    private static readonly Option<string> User = new("--user", "--username")
    {
        Description = "the IAM user whose permissions the token gets",
        HelpName = "USER",
        Required = true,
    };
    private static readonly Option<string> Name = new("--name")
    {
        Description = "a name for the token",
        HelpName = "NAME",
        Required = true,
    };
    private static readonly Option<string> Mount = new("--mount")
    {
        Description = "first part of the secret's path, e.g. mariadb",
        HelpName = "NAME",
        Required = true,
    };
    private static readonly Option<string> Id = new("--id")
    {
        Description = "last part of the secret's path, e.g. 1",
        HelpName = "ID",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "the KMS key that it is encrypted under: id or alias",
        HelpName = "KEY",
        Required = true,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("vault", "Let storage software that supports HashiCorp Vault use KMS keys.")
            {
                CommandLineOptions.Command(
                    "serve",
                    "Serve Vault's clients, with the endpoint's certificate. Existing tokens and secrets are kept.",
                    "strongroom vault serve",
                    ServeAsync,
                    CommandLineOptions.Directory,
                    Port
                ),
                CommandLineOptions.Command(
                    "create-token",
                    "Create and print a token, which has the permissions of an IAM user.",
                    "strongroom vault create-token --user mariadb --name db1",
                    CreateToken,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    User,
                    Name,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "delete-token",
                    "Revoke a token.",
                    "strongroom vault delete-token --name db1",
                    DeleteToken,
                    CommandLineOptions.Directory,
                    Name
                ),
                CommandLineOptions.Command(
                    "add-secret",
                    "Add a data key that programs read as a secret (KV engine, version 2). It is generated when it is read for the first time.",
                    "strongroom vault add-secret --mount mariadb --id 1 --key alias/databases",
                    AddSecret,
                    CommandLineOptions.Directory,
                    Mount,
                    Id,
                    Key
                ),
                CommandLineOptions.Command(
                    "list",
                    "List tokens and secrets.",
                    "strongroom vault list",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom vault serve"
        );

    /// <summary>The server for Vault's clients. It runs as soon as there is something to serve.</summary>
    public static VaultServer Server(Layout layout, KmsServer kms, ILoggerFactory loggers, CallCounters calls) =>
        new(FileOf(layout), new EndpointFiles(layout).Folder, kms, loggers, TimeProvider.System, calls) { Versions = kms.Versions };

    private static VaultFile FileOf(Layout layout) => new(Path.Combine(layout.Root, "vault"));

    private static async Task<int> ServeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var endpoint = new EndpointFiles(layout).Read()
            ?? throw new RefusalException($"{layout.Root} has no endpoint for AWS's clients yet.", OwnCommand.In(layout, "endpoint create"));
        if (endpoint.PlainHttp)
        {
            throw new RefusalException("The endpoint has no certificate (--plain-http), and tokens must not be sent without one.");
        }

        var port = parsed.GetValue(Port);
        if (port is < 1 or > ushort.MaxValue || port == endpoint.Port)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}, and {endpoint.Port} is the endpoint's.");
        }

        var listens = new IPEndPoint(IPAddress.Parse(endpoint.Address), port);
        ListenAddress.RequireFree(listens, FileOf(layout).Read()?.Listens);
        var address = listens.ToString();
        FileOf(layout).Change(old => (old ?? new VaultRecord(VaultRecord.CurrentFormat, "", "", [], [])) with { Listens = address, Region = endpoint.Region });
        await new SupervisorControl(layout).StartAsync(cancel);
        Screen.Done($"Vault's clients reach the KMS at https://{address}; {layout.Client}/endpoint-ca.crt certifies it");
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "vault create-token --user admin --name test"));
        return 0;
    }

    private static Task<int> CreateToken(ParseResult parsed, CancellationToken cancel)
    {
        using var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        var (user, name) = (record.Find(record.Account(parsed.GetValue(IamCommand.Account)), parsed.GetValue(User)!), parsed.GetValue(Name)!);
        var token = "hvs." + RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43);
        Change(parsed, vault => vault.Tokens.Any(other => other.Name == name) ? throw new RefusalException($"There is a token {name} already.")
            : vault.Tokens.Length >= MostTokens ? throw new RefusalException($"There are {MostTokens} tokens, which is the maximum.")
            : vault with
            {
                Tokens =
                [
                    .. vault.Tokens,
                    new VaultToken(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token))), user.Id, name, TimeProvider.System.GetUtcNow()),
                ],
            });
        Results.Print(parsed, "token", token);
        return Task.FromResult(0);
    }

    private static Task<int> DeleteToken(ParseResult parsed, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!;
        Change(parsed, record =>
            record.Tokens.Any(token => token.Name == name)
                ? record with
                {
                    Tokens = [.. record.Tokens.Where(token => token.Name != name)],
                }
                : throw new RefusalException($"There is no token {name}.")
        );
        Screen.Done($"the token {name} is refused");
        return Task.FromResult(0);
    }

    private static Task<int> AddSecret(ParseResult parsed, CancellationToken cancel)
    {
        var (mount, id) = (parsed.GetValue(Mount)!, parsed.GetValue(Id)!);
        if (!PathPart().IsMatch(mount) || !PathPart().IsMatch(id) || mount is "transit" or "sys" or "auth")
        {
            throw new RefusalException("Mount and id have letters, digits, - and _; transit, sys and auth are Vault's own mounts.");
        }

        bool IsSame(VaultSecret secret) => secret.Mount == mount && secret.Id == id;
        Change(parsed, record =>
            record.Secrets.Any(secret => IsSame(secret) && secret.Ciphertext is not null)
                ? throw new RefusalException(
                    $"The secret {mount}/{id} already exists. It is not replaced, because data that is encrypted under it would be lost."
                )
                : record with
                {
                    Secrets =
                    [
                        .. record.Secrets.Where(secret => !IsSame(secret)),
                        new VaultSecret(mount, id, parsed.GetValue(Key)!, null, TimeProvider.System.GetUtcNow()),
                    ],
                }
        );
        Screen.Done($"programs read it at /v1/{mount}/data/{id}");
        return Task.FromResult(0);
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var record = FileOf(parsed.Layout()).Read() ?? throw NotServed(parsed.Layout());
        using var identities = IamCommand.Open(parsed);
        var users = identities.Read().Record.Users;
        string[] tokenHeadings = ["token", "user", "created"];
        string[] secretHeadings = ["secret", "key", "state"];
        Cell[][] tokens =
        [
            .. record.Tokens.Select(token =>
                new Cell[] { token.Name, Array.Find(users, user => user.Id == token.UserId)?.Name ?? "deleted", Cell.Time(token.Created) }
            ),
        ];
        Cell[][] secrets =
        [
            .. record.Secrets.Select(secret => new Cell[] { $"{secret.Mount}/{secret.Id}", secret.Key, secret.Ciphertext is null ? "not read yet" : "in use" }),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["url"] = $"https://{record.Listens}",
                    ["tokens"] = Results.ToJson(tokenHeadings, tokens),
                    ["secrets"] = Results.ToJson(secretHeadings, secrets),
                }
            );
        }
        else
        {
            Screen.Line($"https://{record.Listens}");
            Screen.Table(tokenHeadings, tokens);
            Screen.Table(secretHeadings, secrets);
        }

        return Task.FromResult(0);
    }

    private static void Change(ParseResult parsed, Func<VaultRecord, VaultRecord> change) =>
        FileOf(parsed.Layout()).Change(old => change(old ?? throw NotServed(parsed.Layout())));

    private static RefusalException NotServed(Layout layout) => new($"{layout.Root} does not serve Vault's clients yet.", OwnCommand.In(layout, "vault serve"));

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex PathPart();
}
