using System.Text.Json.Nodes;
using Strongroom.AdminCli.Iam;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Servers.VaultServing;
using Strongroom.Kms.Databases;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom vault</c> lets storage software use KMS keys if it supports HashiCorp Vault. docs/use/vault-api.md has instructions.</summary>
internal static class VaultCommand
{
    private static readonly Option<int> Port = new("--port")
    {
        Description = "TCP port, on the endpoint's address",
        HelpName = "PORT",
        DefaultValueFactory = _ => Ports.Vault,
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

    private static readonly Option<string?> NewMount = new("--new-mount") { Description = "the new first part of the secret's path", HelpName = "NAME" };

    private static readonly Option<string?> NewId = new("--new-id") { Description = "the new last part of the secret's path", HelpName = "ID" };

    private static readonly Option<string?> Machine = new("--machine")
    {
        Description = "whose secret, as `vault list` shows it. Default: this machine's",
        HelpName = "MACHINE",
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
                    AddSecretAsync,
                    CommandLineOptions.Directory,
                    Mount,
                    Id,
                    Key
                ),
                CommandLineOptions.Command(
                    "rename-secret",
                    "Give a secret another path, for example if two machines had different secrets at one path. Its data key stays the same.",
                    "strongroom vault rename-secret --mount mariadb --id 1 --new-mount billing",
                    RenameSecret,
                    CommandLineOptions.Directory,
                    Mount,
                    Id,
                    NewMount,
                    NewId,
                    Machine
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

    private static async Task<int> ServeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var address = await Setup(parsed).ServeAsync(parsed.GetValue(Port), cancel);
        await StartedServer.ReportAsync(
            layout,
            address,
            $"Vault's clients reach the KMS at https://{address}; {layout.Client}/endpoint-ca.crt certifies it",
            cancel
        );

        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "vault create-token --user APP_USER --name APP_HOST"));
        return 0;
    }

    private static Task<int> CreateToken(ParseResult parsed, CancellationToken cancel)
    {
        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        var user = record.Find(record.Account(parsed.GetValue(IamCommand.Account)), parsed.GetValue(User)!);
        var name = parsed.GetValue(Name)!;
        Results.Print(parsed, "token", Setup(parsed).CreateToken(user.Id, name));
        return Task.FromResult(0);
    }

    private static Task<int> DeleteToken(ParseResult parsed, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!;
        Setup(parsed).DeleteToken(name);
        Screen.Done($"the token {name} is refused");
        return Task.FromResult(0);
    }

    private static async Task<int> AddSecretAsync(ParseResult parsed, CancellationToken cancel)
    {
        var mount = parsed.GetValue(Mount)!;
        var id = parsed.GetValue(Id)!;
        await Setup(parsed).AddCheckedSecretAsync(mount, id, parsed.GetValue(Key)!, cancel);
        Screen.Done($"programs read it at /v1/{mount}/data/{id}");
        Screen.Warning("The first read generates the data key. Back up the KMS after that read: an earlier backup can't decrypt your data.");
        return 0;
    }

    private static Task<int> RenameSecret(ParseResult parsed, CancellationToken cancel)
    {
        var mount = parsed.GetValue(Mount)!;
        var id = parsed.GetValue(Id)!;
        var newMount = parsed.GetValue(NewMount) ?? mount;
        var newId = parsed.GetValue(NewId) ?? id;
        if ((newMount, newId) == (mount, id))
        {
            throw new RefusalException("Nothing would change: give another --new-mount, --new-id or both.");
        }

        Setup(parsed).RenameSecret(mount, id, parsed.GetValue(Machine), newMount, newId);
        Screen.Done($"programs read it at /v1/{newMount}/data/{newId}");
        Screen.Warning(
            newMount == VaultSecret.RetiredMount
                ? "The secret is retired, so it no longer keeps its KMS key from being deleted."
                : "Give the new path to the programs that use this data key, before they get a new token."
        );
        if (mount == VaultSecret.RetiredMount && newMount != mount)
        {
            Screen.Warning("If the deletion of its KMS key was scheduled, run `aws kms cancel-key-deletion` and `aws kms enable-key`.");
        }

        return Task.FromResult(0);
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var record = Setup(parsed).Read();
        var identities = IamCommand.Open(parsed);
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
            .. record.Secrets.Select(secret => new Cell[] { secret.Path, SecretKeyUse.Of(secret)?.KeyId ?? secret.Key, StateOf(secret, record.Secrets) }),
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

    private static string StateOf(VaultSecret secret, VaultSecret[] all)
    {
        if (secret.Mount == VaultSecret.RetiredMount)
        {
            return "retired";
        }

        if (secret.Ciphertext is null)
        {
            return "not read yet";
        }

        return VaultSecret.AreDifferent(all.Where(other => other.Path == secret.Path)) ? $"in use by the tokens of machine {secret.Machine}" : "in use";
    }

    private static VaultSetup Setup(ParseResult parsed) => new(parsed.Layout(), TimeProvider.System);
}
