using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Endpoint;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Xks;

/// <summary>
/// <c>strongroom xks</c> lets AWS KMS use the keys of a cluster. AWS KMS sends a request for each encryption and decryption. See docs/use/key-stores.md.
/// </summary>
internal static partial class XksCommand
{
    private const string PathEnd = "/kms/xks/v1";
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

    /// <summary>The external key store proxy of a deployment. It runs as soon as there is something to serve.</summary>
    public static XksServer Server(Layout layout, ILoggerFactory loggers, CallCounters calls)
    {
        var clusters = new ClusterControl(layout);
        return new XksServer(
            FileOf(layout),
            (cluster, cancel) => clusters.ClientOptionsAsync(clusters.Find(cluster), cancel),
            loggers,
            TimeProvider.System,
            calls
        );
    }

    internal static XksFile FileOf(Layout layout) => new(Path.Combine(layout.Root, "xks"));

    private static async Task<int> ServeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        if (!IPEndPoint.TryParse(parsed.GetValue(Listen)!, out var listens) || listens.Port == 0)
        {
            throw new RefusalException($"'{parsed.GetValue(Listen)}' is not an IP address and port, e.g. 0.0.0.0:443.");
        }

        var (certificate, key) = (Path.GetFullPath(parsed.GetValue(Certificate)!), Path.GetFullPath(parsed.GetValue(Key)!));
        var (authority, _) = ClientsOf(parsed, FileOf(layout).Read());
        try
        {
            using var read = X509Certificate2.CreateFromPemFile(certificate, key);
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPemFile(authority ?? certificate);
            if (authorities.Count == 0)
            {
                throw new RefusalException($"{authority} has no certificate. It must be the PEM file of the CA for client certificates.");
            }
        }
        catch (CryptographicException wrong)
        {
            throw new RefusalException($"The certificate can't be used: {wrong.Message}");
        }

        ListenAddress.RequireFree(listens, FileOf(layout).Read()?.Listens);
        var user = parsed.GetValue(User)!;
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"Password of {user}");
        await using (var client = await clusters.ConnectAsync(cluster, cancel))
        {
            await client.LoginAsync(UserType.User, user, password, cancel);
        }

        FileOf(layout)
            .Change(old =>
            {
                var clients = ClientsOf(parsed, old);
                return new XksRecord(
                    XksRecord.CurrentFormat,
                    cluster.Cluster,
                    listens.ToString(),
                    certificate,
                    key,
                    user,
                    Encoding.UTF8.GetString(password),
                    old?.Stores ?? []
                )
                {
                    ClientAuthority = clients.Authority,
                    ClientName = clients.Name,
                    Said = TimeProvider.System.GetUtcNow(),
                };
            });
        await new SupervisorControl(layout).StartAsync(cancel);
        Screen.Done($"keys of {user} in {cluster.Cluster} are served at https://{listens}");
        Screen.Line("Next:");
        Screen.Command(OwnCommand.In(layout, "xks add-store --key LABEL"));
        return 0;
    }

    private static (string? Authority, string? Name) ClientsOf(ParseResult parsed, XksRecord? old) =>
        ClientsOf(old, parsed.GetValue(ClientAuthority), parsed.GetValue(ClientName));

    /// <summary>
    /// Returns which clients may send requests: the authority that must have signed their certificates, and the name in these certificates. If an option is not
    /// given, the old value stays. Otherwise a command that only sets a new password would open the proxy to everybody. An empty text removes the value.
    /// </summary>
    internal static (string? Authority, string? Name) ClientsOf(XksRecord? old, string? authority, string? name)
    {
        var (kept, called) = (
            authority switch
            {
                null => old?.ClientAuthority,
                "" => null,
                _ => Path.GetFullPath(authority),
            },
            name ?? (authority is "" ? null : old?.ClientName)
        );
        return kept is null && called is { Length: > 0 }
            ? throw new RefusalException("--client-name needs --client-authority: without an authority, no client certificate is asked for.")
            : (kept, called is "" ? null : called);
    }

    private static RefusalException NotServed(Layout layout) =>
        new($"{layout.Root} serves no external key stores yet.", OwnCommand.In(layout, "xks serve --help"));

    [GeneratedRegex(@"\A[a-zA-Z0-9_.-]{1,128}\z")]
    private static partial Regex LabelPattern();

    [GeneratedRegex(@"\A[a-zA-Z0-9_-]{1,100}\z")]
    private static partial Regex PrefixPattern();
}
