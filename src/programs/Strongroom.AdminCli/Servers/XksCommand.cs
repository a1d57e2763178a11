using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Servers;

/// <summary>
/// <c>strongroom xks</c> lets AWS KMS use the keys of a cluster. AWS KMS sends a request for each encryption and decryption. See docs/use/key-stores.md.
/// </summary>
internal static class XksCommand
{
    private static readonly Option<string> Listen = NewOption.Required(
        "--listen",
        "IP address of this machine and port; AWS connects only to port 443",
        "ADDRESS:PORT"
    );
    private static readonly Option<string> Certificate = NewOption.Required(
        "--certificate",
        "PEM file of the server's certificate and its chain; AWS accepts only public CAs",
        "FILE"
    );
    private static readonly Option<string> Key = NewOption.Required("--certificate-key", "PEM file of its private key", "FILE");
    private static readonly Option<string> User = NewOption.Required("--hsm-user", "the crypto user whose keys are served", "USER");
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "file whose first line is that user's password",
        HelpName = "FILE",
    };
    private static readonly Option<string?> ClientAuthority = new("--client-authority")
    {
        Description = "PEM file of the CA for client certificates; '' turns client certificates off (default: unchanged; off for a new proxy)",
        HelpName = "FILE",
    };
    private static readonly Option<string?> ClientName = new("--client-name")
    {
        Description = "name (CN) that the client certificate must have, e.g. cks.kms.eu-central-1.amazonaws.com; '' allows any name (default: unchanged)",
        HelpName = "NAME",
    };
    private static readonly Argument<string?> Store = new("PREFIX")
    {
        Description = "a name that distinguishes this key store from others, e.g. team-a (default: none)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Prefix = new("--prefix") { Description = "the key store, if it has a prefix", HelpName = "PREFIX" };
    private static readonly Option<string[]> Keys = new("--hsm-key")
    {
        Description = "label of an AES-256 key that the key store may use; can be repeated (default: unchanged)",
        HelpName = "LABEL",
        AllowMultipleArgumentsPerToken = true,
    };
    private static readonly Option<string[]> Principals = new("--principal")
    {
        Description =
            "ARN of a principal that may use the keys; a final * matches any rest, and '*' allows everybody whom AWS allows (default: unchanged; '*' for a new key store)",
        HelpName = "ARN",
        AllowMultipleArgumentsPerToken = true,
    };
    private static readonly Argument<string> AccessKeyId = new("ID") { Description = "the credential, as `xks credential list` shows it" };

    public static Command Create() =>
        ExampleHelp.Group(
            "xks",
            "Let AWS's own KMS use keys that never leave your HSMs (an external key store proxy).",
            "strongroom xks enable --help",
            DeploymentCommand.Create(
                "enable",
                "Choose the proxy's address, certificate and cluster. Existing key stores are kept.",
                "strongroom xks enable --listen 0.0.0.0:443 --certificate xks.crt --certificate-key xks.key --hsm-user xks",
                ServeAsync,
                ClusterCommand.Cluster,
                Listen,
                Certificate,
                Key,
                User,
                PasswordFile,
                ClientAuthority,
                ClientName
            ),
            ExampleHelp.Group(
                "key-store",
                "Manage the key stores that the proxy serves.",
                DeploymentCommand.Create(
                    "create",
                    "Serve a key store, or change its keys and callers. Prints the values that AWS asks for when you create the key store there.",
                    "strongroom xks key-store create team-a --hsm-key backup-key",
                    AddStoreAsync,
                    Store,
                    Keys,
                    Principals
                ),
                DeploymentCommand.Create(
                    "delete",
                    "Stop serving a key store. Data that is encrypted under it can't be read until you create it again.",
                    "strongroom xks key-store delete team-a",
                    RemoveStore,
                    Store
                ),
                DeploymentCommand.Create(
                    "list",
                    "List the key stores with their credentials, keys and callers.",
                    "strongroom xks key-store list",
                    List,
                    CommandLineOptions.Json
                )
            ),
            ExampleHelp.Group(
                "credential",
                "Manage the credentials with which AWS calls a key store.",
                DeploymentCommand.Create(
                    "create",
                    "Create and print a second credential, for rotation.",
                    "strongroom xks credential create --prefix team-a",
                    AddCredential,
                    Prefix,
                    CommandLineOptions.AlwaysJson
                ),
                DeploymentCommand.Create(
                    "list",
                    "List the credentials of all key stores, without their secrets.",
                    "strongroom xks credential list",
                    ListCredentials,
                    CommandLineOptions.Json
                ),
                DeploymentCommand.Create(
                    "delete",
                    "Revoke a credential.",
                    "strongroom xks credential delete AKIA… --prefix team-a",
                    RemoveCredential,
                    Prefix,
                    AccessKeyId
                )
            )
        );

    private static async Task ServeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var user = parsed.GetValue(User)!;
        var wanted = new XksProxyOptions(
            parsed.GetValue(ClusterCommand.Cluster),
            parsed.GetValue(Listen)!,
            parsed.GetValue(Certificate)!,
            parsed.GetValue(Key)!,
            user,
            parsed.GetValue(ClientAuthority),
            parsed.GetValue(ClientName)
        );
        byte[] ReadPassword() => SecretInput.Read(parsed.GetValue(PasswordFile), $"Password of {user}");
        var served = await new XksSetup(layout, TimeProvider.System).ServeAsync(wanted, ReadPassword, cancel);
        await StartedServer.ReportAsync(layout, served.Listens, $"keys of {user} in {served.Cluster} are served at https://{served.Listens}", cancel);
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "xks key-store create --hsm-key LABEL"));
    }

    private static async Task AddStoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var keys = parsed.GetValue(Keys) ?? [];
        var store = OpenStores(parsed).Add(ReadUriPath(parsed), keys, parsed.GetValue(Principals) ?? []);
        PrintCredential(store.Path, store.Credentials[^1]);
        await OpenStores(parsed).WarnOfMissingKeysAsync(keys, Screen.Progress, cancel);
    }

    private static void RemoveStore(ParseResult parsed)
    {
        var path = ReadUriPath(parsed);
        OpenStores(parsed).Remove(path);
        Screen.Done($"{path} is not served any more");
    }

    private static void AddCredential(ParseResult parsed)
    {
        var path = ReadUriPath(parsed);
        PrintCredential(path, OpenStores(parsed).AddCredential(path));
    }

    private static void RemoveCredential(ParseResult parsed)
    {
        var path = ReadUriPath(parsed);
        var id = parsed.GetValue(AccessKeyId)!;
        var changed = OpenStores(parsed).RemoveCredential(path, id);
        Screen.Done($"{path} no longer accepts {id}");
        if (changed.Credentials.Length == 0)
        {
            Screen.Warning(
                "It was the last one: nothing that is encrypted under this key store can be read until AWS has another, from `strongroom xks credential create`."
            );
        }
    }

    private static void List(ParseResult parsed)
    {
        var (record, storeRecords) = OpenStores(parsed).Read();
        string[] headings = ["path", "credentials", "keys", "callers"];
        Cell[][] stores = [.. storeRecords.Select(RowOf)];
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["url"] = $"https://{record.Listens}",
                ["cluster"] = record.Cluster,
                ["user"] = record.User,
                ["stores"] = Results.ToJson(headings, stores),
            };
            Results.Print(document);
        }
        else
        {
            Screen.Line($"https://{record.Listens}, keys of {record.User} in {record.Cluster}");
            Screen.Table(headings, stores);
        }
    }

    private static void ListCredentials(ParseResult parsed)
    {
        var rows =
            from store in OpenStores(parsed).Read().Stores
            from credential in store.Credentials
            select new Cell[] { credential.AccessKeyId, store.Path, Cell.Time(credential.Created) };
        Results.Print(parsed, ["credential", "path", "created"], rows.ToArray());
    }

    private static Cell[] RowOf(XksStore store)
    {
        var credentials = Cell.List(store.Credentials.Select(credential => credential.AccessKeyId), " ");
        Cell callers = store.Principals.Length == 0 ? "all" : Cell.List(store.Principals, " ");
        return [store.Path, credentials, Cell.List(store.Keys, " "), callers];
    }

    // AWS's console accepts this JSON. Its members are also parameters of `aws kms create-custom-key-store`.
    private static void PrintCredential(string path, XksCredential credential)
    {
        var pair = new JsonObject { ["AccessKeyId"] = credential.AccessKeyId, ["RawSecretAccessKey"] = credential.Secret };
        Results.Print(new JsonObject { ["XksProxyUriPath"] = path, ["XksProxyAuthenticationCredential"] = pair });
    }

    private static XksStores OpenStores(ParseResult parsed) => new(parsed.Layout(), TimeProvider.System);

    private static string ReadUriPath(ParseResult parsed) => XksStores.PathOf(parsed.GetValue(Store) ?? parsed.GetValue(Prefix) ?? "");
}
