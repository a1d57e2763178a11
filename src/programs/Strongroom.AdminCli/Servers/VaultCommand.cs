using Strongroom.AdminCli.Iam;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Servers.VaultServing;
using Strongroom.Kms.Databases;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom vault</c> lets storage software use KMS keys if it supports HashiCorp Vault. docs/use/vault-api.md has instructions.</summary>
internal static class VaultCommand
{
    private static readonly Option<int> Port = NewOption.WithDefault("--port", "TCP port, on the endpoint's address", "PORT", Ports.Vault);
    private static readonly Option<string> User = NewOption.Required("--user", "the IAM user whose permissions the token gets", "USER");
    private static readonly Argument<string> Name = new("NAME") { Description = "the token's name" };
    private static readonly Option<string> Mount = NewOption.Required("--mount", "first part of the secret's path, e.g. mariadb", "NAME");
    private static readonly Argument<string> Id = new("ID") { Description = "last part of the secret's path, e.g. 1" };
    private static readonly Option<string> Key = NewOption.Required("--kms-key", "the KMS key that it is encrypted under: id or alias", "KEY");

    private static readonly Option<string?> NewMount = new("--new-mount") { Description = "the new first part of the secret's path", HelpName = "NAME" };

    private static readonly Option<string?> NewId = new("--new-id") { Description = "the new last part of the secret's path", HelpName = "ID" };

    private static readonly Option<string?> Machine = new("--machine")
    {
        Description = "whose secret, as `vault secret list` shows it. Default: this machine's",
        HelpName = "MACHINE",
    };

    private static readonly string[] TokenHeadings = ["token", "user", "created"];
    private static readonly string[] SecretHeadings = ["secret", "key", "state"];

    public static Command Create() =>
        ExampleHelp.Group(
            "vault",
            "Let storage software that supports HashiCorp Vault use KMS keys.",
            DeploymentCommand.Create(
                "enable",
                "Serve Vault's clients, with the endpoint's certificate. Existing tokens and secrets are kept.",
                "strongroom vault enable",
                ServeAsync,
                Port
            ),
            ExampleHelp.Group(
                "token",
                "Manage the tokens of Vault's clients.",
                DeploymentCommand.Create(
                    "create",
                    "Create and print a token, which has the permissions of an IAM user.",
                    "strongroom vault token create db1 --user mariadb",
                    CreateToken,
                    IamCommand.Account,
                    User,
                    Name,
                    CommandLineOptions.Json
                ),
                DeploymentCommand.Create("list", "List the names and users of the tokens.", "strongroom vault token list", ListTokens, CommandLineOptions.Json),
                DeploymentCommand.Create("delete", "Revoke a token.", "strongroom vault token delete db1", DeleteToken, Name)
            ),
            ExampleHelp.Group(
                "secret",
                "Manage the data keys that programs read as secrets.",
                DeploymentCommand.Create(
                    "create",
                    "Add a data key that programs read as a secret (KV engine, version 2).",
                    "strongroom vault secret create 1 --mount mariadb --kms-key alias/databases",
                    AddSecretAsync,
                    Mount,
                    Id,
                    Key
                ),
                DeploymentCommand.Create(
                    "list",
                    "List the paths, KMS keys and states of the secrets.",
                    "strongroom vault secret list",
                    ListSecrets,
                    CommandLineOptions.Json
                ),
                DeploymentCommand.Create(
                    "rename",
                    "Give a secret another path, for example if two machines had different secrets at one path. Its data key stays the same.",
                    "strongroom vault secret rename 1 --mount mariadb --new-mount billing",
                    RenameSecret,
                    Mount,
                    Id,
                    NewMount,
                    NewId,
                    Machine
                )
            )
        );

    private static async Task ServeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var address = await CreateSetup(parsed).ServeAsync(parsed.GetValue(Port), cancel);
        var text = $"Vault's clients reach the KMS at https://{address}; {layout.Client}/endpoint-ca.crt certifies it";
        await StartedServer.ReportAsync(layout, address, text, cancel);

        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "vault token create APP_HOST --user APP_USER"));
    }

    private static void CreateToken(ParseResult parsed)
    {
        var user = IamCommand.FindUser(parsed, parsed.GetValue(User)!);
        Results.Print(parsed, "token", CreateSetup(parsed).CreateToken(user.Id, parsed.GetValue(Name)!));
    }

    private static void DeleteToken(ParseResult parsed)
    {
        var name = parsed.GetValue(Name)!;
        CreateSetup(parsed).DeleteToken(name);
        Screen.Done($"the token {name} is refused");
    }

    private static async Task AddSecretAsync(ParseResult parsed, CancellationToken cancel)
    {
        var mount = parsed.GetValue(Mount)!;
        var id = parsed.GetValue(Id)!;
        KmsAccess FindAccess() => EndpointEnvironment.KmsAccessOf(parsed.Layout(), Environment.GetEnvironmentVariable);
        await CreateSetup(parsed).AddSecretAsync(mount, id, parsed.GetValue(Key)!, FindAccess, cancel);
        Screen.Done($"programs read it at /v1/{mount}/data/{id}");
        Screen.Warning("Back up the KMS before a program uses the secret: earlier backups lack its data key.");
    }

    private static void RenameSecret(ParseResult parsed)
    {
        var mount = parsed.GetValue(Mount)!;
        var id = parsed.GetValue(Id)!;
        var newMount = parsed.GetValue(NewMount) ?? mount;
        var newId = parsed.GetValue(NewId) ?? id;
        if (newMount == mount && newId == id)
        {
            throw new RefusalException("Nothing would change: give another --new-mount, --new-id or both.");
        }

        CreateSetup(parsed).RenameSecret(mount, id, parsed.GetValue(Machine), newMount, newId);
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
    }

    private static void ListTokens(ParseResult parsed) => Results.Print(parsed, TokenHeadings, TokenRows(parsed, CreateSetup(parsed).Read().Tokens));

    private static void ListSecrets(ParseResult parsed) => Results.Print(parsed, SecretHeadings, SecretRows(CreateSetup(parsed).Read().Secrets));

    private static Cell[][] TokenRows(ParseResult parsed, VaultToken[] tokens)
    {
        var users = IamCommand.ReadRecord(parsed).Users;
        Cell[] RowOf(VaultToken token) => [token.Name, NameOf(token.UserId), Cell.Time(token.Created)];
        string NameOf(string userId) => Array.Find(users, user => user.Id == userId)?.Name ?? "deleted";
        return [.. tokens.Select(RowOf)];
    }

    private static Cell[][] SecretRows(VaultSecret[] secrets)
    {
        Cell[] RowOf(VaultSecret secret) => [secret.Path, KeyOf(secret), DescribeState(secret, secrets)];
        static string KeyOf(VaultSecret secret) => SecretKeyUse.Of(secret)?.KeyId ?? secret.Key;
        return [.. secrets.Select(RowOf)];
    }

    // Names the secret's machine only if several machines have different data keys at this path.
    internal static string DescribeState(VaultSecret secret, VaultSecret[] allSecrets)
    {
        if (secret.Mount == VaultSecret.RetiredMount)
        {
            return "retired";
        }

        if (secret.Ciphertext is null)
        {
            return "no data key";
        }

        if (secret.IsUnread)
        {
            return "not read yet";
        }

        return VaultSecret.HaveDifferentDataKeys(allSecrets.Where(other => other.Path == secret.Path))
            ? $"in use by the tokens of machine {secret.Machine}"
            : "in use";
    }

    private static VaultSetup CreateSetup(ParseResult parsed) => new(parsed.Layout(), TimeProvider.System);
}
