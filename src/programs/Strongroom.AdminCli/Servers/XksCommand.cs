using System.Text.Json;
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
    private static readonly Option<string> Listen = new("--listen")
    {
        Description = "IP address of this machine and port; AWS connects only to port 443",
        HelpName = "ADDRESS:PORT",
        Required = true,
    };
    private static readonly Option<string> Certificate = new("--certificate")
    {
        Description = "PEM file of the server's certificate and its chain; AWS accepts only public CAs",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> Key = new("--certificate-key")
    {
        Description = "PEM file of its private key",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> User = new Option<string>("--user")
    {
        Description = "the crypto user whose keys are served",
        HelpName = "USER",
        Required = true,
    }.WithOtherNames();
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
    private static readonly Option<string> Prefix = new("--prefix")
    {
        Description = "a name that distinguishes this key store from others, e.g. team-a",
        HelpName = "NAME",
        DefaultValueFactory = _ => "",
    };
    private static readonly Option<string[]> Keys = new("--key")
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
    private static readonly Option<string> AccessKeyId = new("--access-key-id")
    {
        Description = "the credential, as `xks list` shows it",
        HelpName = "ID",
        Required = true,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("xks", "Let AWS's own KMS use keys that never leave your HSMs (an external key store proxy).")
            {
                CommandLineOptions.Command(
                    "serve",
                    "Choose the proxy's address, certificate and cluster. Existing key stores are kept.",
                    "strongroom xks serve --listen 0.0.0.0:443 --certificate xks.crt --certificate-key xks.key --user xks",
                    ServeAsync,
                    CommandLineOptions.Directory,
                    ClusterCommand.Cluster,
                    Listen,
                    Certificate,
                    Key,
                    User,
                    PasswordFile,
                    ClientAuthority,
                    ClientName
                ),
                CommandLineOptions.Command(
                    "add-store",
                    "Serve a key store, or change its keys and callers. Prints the values that AWS asks for when you create the key store there.",
                    "strongroom xks add-store --prefix team-a --key backup-key",
                    AddStore,
                    CommandLineOptions.Directory,
                    Prefix,
                    Keys,
                    Principals
                ),
                CommandLineOptions.Command(
                    "remove-store",
                    "Stop serving a key store. Data that is encrypted under it can't be read until you add it again.",
                    "strongroom xks remove-store --prefix team-a",
                    RemoveStore,
                    CommandLineOptions.Directory,
                    Prefix
                ),
                CommandLineOptions.Command(
                    "add-credential",
                    "Create and print a second credential, for rotation.",
                    "strongroom xks add-credential --prefix team-a",
                    AddCredential,
                    CommandLineOptions.Directory,
                    Prefix,
                    CommandLineOptions.AlwaysJson
                ),
                CommandLineOptions.Command(
                    "remove-credential",
                    "Revoke a credential.",
                    "strongroom xks remove-credential --prefix team-a --access-key-id AKIA…",
                    RemoveCredential,
                    CommandLineOptions.Directory,
                    Prefix,
                    AccessKeyId
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the key stores with their credentials, keys and callers.",
                    "strongroom xks list",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom xks serve --help"
        );

    private static async Task<int> ServeAsync(ParseResult parsed, CancellationToken cancel)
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
        var served = await new XksSetup(layout, TimeProvider.System).ServeAsync(
            wanted,
            () => SecretInput.Read(parsed.GetValue(PasswordFile), $"Password of {user}"),
            cancel
        );
        await StartedServer.ReportAsync(layout, served.Listens, $"keys of {user} in {served.Cluster} are served at https://{served.Listens}", cancel);
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "xks add-store --key LABEL"));
        return 0;
    }

    private static Task<int> AddStore(ParseResult parsed, CancellationToken cancel)
    {
        var store = Stores(parsed).Add(PathOf(parsed), parsed.GetValue(Keys) ?? [], parsed.GetValue(Principals) ?? []);
        Show(store.Path, store.Credentials[^1]);
        return Task.FromResult(0);
    }

    private static Task<int> RemoveStore(ParseResult parsed, CancellationToken cancel)
    {
        var path = PathOf(parsed);
        Stores(parsed).Remove(path);
        Screen.Done($"{path} is not served any more");
        return Task.FromResult(0);
    }

    private static Task<int> AddCredential(ParseResult parsed, CancellationToken cancel)
    {
        var path = PathOf(parsed);
        Show(path, Stores(parsed).AddCredential(path));
        return Task.FromResult(0);
    }

    private static Task<int> RemoveCredential(ParseResult parsed, CancellationToken cancel)
    {
        var path = PathOf(parsed);
        var id = parsed.GetValue(AccessKeyId)!;
        var changed = Stores(parsed).RemoveCredential(path, id);
        Screen.Done($"{path} no longer accepts {id}");
        if (changed.Credentials.Length == 0)
        {
            Screen.Warning(
                "It was the last one: nothing that is encrypted under this key store can be read until AWS has another, from `strongroom xks add-credential`."
            );
        }

        return Task.FromResult(0);
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var (record, all) = Stores(parsed).Read();
        string[] headings = ["path", "credentials", "keys", "callers"];
        Cell[][] stores =
        [
            .. all.Select(store =>
                new Cell[]
                {
                    store.Path,
                    Cell.List(store.Credentials.Select(credential => credential.AccessKeyId), " "),
                    Cell.List(store.Keys, " "),
                    store.Principals.Length == 0 ? "all" : Cell.List(store.Principals, " "),
                }
            ),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["url"] = $"https://{record.Listens}",
                    ["cluster"] = record.Cluster,
                    ["user"] = record.User,
                    ["stores"] = Results.ToJson(headings, stores),
                }
            );
        }
        else
        {
            Screen.Line($"https://{record.Listens}, keys of {record.User} in {record.Cluster}");
            Screen.Table(headings, stores);
        }

        return Task.FromResult(0);
    }

    // AWS's console accepts this JSON. Its members are also parameters of `aws kms create-custom-key-store`.
    private static void Show(string path, XksCredential credential) =>
        Screen.Line(
            new JsonObject
            {
                ["XksProxyUriPath"] = path,
                ["XksProxyAuthenticationCredential"] = new JsonObject { ["AccessKeyId"] = credential.AccessKeyId, ["RawSecretAccessKey"] = credential.Secret },
            }.ToJsonString(new JsonSerializerOptions { WriteIndented = true })
        );

    private static XksStores Stores(ParseResult parsed) => new(parsed.Layout(), TimeProvider.System);

    private static string PathOf(ParseResult parsed) => XksStores.PathOf(parsed.GetValue(Prefix)!);
}
