using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Deployment.Users;
using Strongroom.Files;
using Strongroom.Kms;
using Strongroom.Kms.Stores;
using Strongroom.Store.Etcd;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary>
/// <c>strongroom kms</c> configures which cluster creates and uses the KMS keys, and which KMS servers may send it
/// requests. Quickstart creates a KMS automatically.
/// </summary>
internal static class KmsCommand
{
    private static readonly TimeSpan JoinWithin = TimeSpan.FromSeconds(30);
    private static readonly Option<string> Name = new("--name")
    {
        Description = "the server, as `kms servers` lists it",
        HelpName = "SERVER",
        Required = true,
    };

    public static Command Create()
    {
        var admin = Actor.Options;
        var kms = ExampleHelp.Add(
            new Command("kms", "Serve the AWS KMS API. Its keys exist in the clear only inside your HSMs.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create this deployment's KMS, and let it use a cluster for its keys. Enrols a withdrawn server again, with a new identity.",
                    "strongroom kms create --cluster cluster-abcdefghijk",
                    CreateAsync,
                    [.. admin, ApprovalPrompt.File]
                ),
                KmsSeedCommand.Create(),
                CommandLineOptions.Command(
                    "servers",
                    "List the KMS servers that may use keys in a cluster.",
                    "strongroom kms servers",
                    ListAsync,
                    [.. admin, CommandLineOptions.Json]
                ),
                CommandLineOptions.Command(
                    "epochs",
                    "Show when deleted keys can no longer be recovered from any copy of the KMS records.",
                    "strongroom kms epochs",
                    ListEpochsAsync,
                    [.. admin, CommandLineOptions.Json]
                ),
                CommandLineOptions.Command(
                    "withdraw",
                    "Revoke a KMS server's access to a cluster. It can then neither use keys nor change anything.",
                    "strongroom kms withdraw --name kms-0123abcd",
                    WithdrawAsync,
                    [.. admin, Name, ApprovalPrompt.File]
                ),
            },
            "strongroom kms create"
        );
        kms.Add(KmsPolicyCommand.Create());
        foreach (var command in KmsRecordCommands.Create().Concat(KmsPartnerCommands.Create()))
        {
            kms.Add(command);
        }

        return kms;
    }

    /// <summary>
    /// Changes which servers may use the KMS keys, or which deployments may get them. Asks for approvals if the cluster's quorum requires them.
    /// </summary>
    public static Task ChangeAsync(
        ParseResult parsed,
        HsmClient admin,
        ApprovedOperation operation,
        string target,
        Func<Task> change,
        CancellationToken cancel
    ) => ApprovalPrompt.RunAsync(parsed, new AdminApprovals(admin, QuorumService.Cluster), new ApprovedChange(operation, target), change, cancel);

    /// <summary>Returns what the KMS needs to serve. Returns null if the deployment has no KMS or no endpoint.</summary>
    public static async Task<KmsSetup?> SetupAsync(Layout layout, CancellationToken cancel)
    {
        var files = new KmsFiles(layout);
        if (files.Read() is not { } made || !new EndpointFiles(layout).Exist)
        {
            return null;
        }

        var clusters = new ClusterControl(layout);
        var hsms = await clusters.ClientOptionsAsync(clusters.Find(made.Cluster), cancel);

        // On a machine with few cores, one connection is fastest, because more calls are sent together.
        var connections = Math.Max(1, Environment.ProcessorCount / 4);
        return new KmsSetup(files.Folder, hsms with { InstanceKey = files.InstanceKey(), Application = "strongroom-kms", Connections = connections })
        {
            Clusters = new DeployedClusters(layout),
            Shared = made.IsShared ? Shared(layout, clusters.Find(made.Cluster)) : null,
            FirstInstanceKey = files.FirstInstanceKey(),
            Seed = KmsSeeding.Plan(layout, made),
            Quotas = made.Quotas ?? [],
            AttestationAuthorities = made.AttestationAuthorities,
            Proxies = ProxiesOf(made),
            TrailMost = (long)(made.TrailGigabytes ?? 16) << 30,
        };
    }

    internal static ProxyNetwork ProxiesOf(KmsRecord kms) =>
        new((kms.ProxyAddresses ?? []).ToDictionary(host => host.Key, host => System.Net.IPEndPoint.Parse(host.Value)), kms.ProxyAuthorities)
        {
            Client = kms is { ProxyClientCertificate: { } certificate, ProxyClientKey: { } key } ? (certificate, key) : null,
            AnswerWithin = kms.ProxyTimeoutMs is { } limit ? TimeSpan.FromMilliseconds(limit) : ProxyNetwork.Usual.AnswerWithin,
        };

    private static SharedRecords Shared(Layout layout, DeployedCluster cluster)
    {
        var (location, members) = new ClusterStore(layout, cluster).FollowedKmsLocation;
        return new SharedRecords(new EtcdStoreKind(members), location, new IdentityStore(new EndpointFiles(layout).Folder))
        {
            Endpoint = new SharedEndpoint(layout),
        };
    }

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var files = new KmsFiles(layout);
        if (files.Read() is { } there)
        {
            await KmsReplacement.RunAsync(parsed, there, cancel);
            return 0;
        }

        if (!new EndpointFiles(layout).Exist)
        {
            throw new RefusalException($"{layout.Root} has no endpoint for AWS's clients yet.", OwnCommand.In(layout, "endpoint create"));
        }

        var cluster = new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster));
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var name = await files.ServerNameAsync(cluster, admin, cancel);
        await ChangeAsync(parsed, admin, ApprovedOperation.EnrolKmsServer, name, () => files.CreateAsync(cluster, admin, cancel), cancel);
        var made = files.Read()!;
        await new SupervisorControl(layout).StartAsync(cancel);
        Screen.Done($"the KMS makes its keys in {made.Cluster}, whose admins know it as {made.Server}");
        if (made.IsShared)
        {
            await AwaitOthersAsync(layout, cancel);
        }

        Screen.Line("Next:");
        Screen.Command($". {ShellEnvironment.Quote(layout.EnvironmentFile)}");
        Screen.Command("aws kms create-key");
        return 0;
    }

    // Waits until this server has received the accounts and the CA of the other servers, because DIR/env and the endpoint's certificate change then.
    private static async Task AwaitOthersAsync(Layout layout, CancellationToken cancel)
    {
        using var identities = new IdentityStore(new EndpointFiles(layout).Folder);
        for (var poll = new PollTimer(JoinWithin); identities.Common is null; )
        {
            if (poll.IsOver)
            {
                Screen.Warning("The KMS does not serve yet. Before you use it, wait until `strongroom status` shows that it does.");
                return;
            }

            await poll.PauseAsync(cancel);
        }

        await new SupervisorControl(layout).StartAsync(cancel);
        Screen.Line("Accounts, users and the endpoints' CA are those of all servers of this KMS.");
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var servers = await admin.ListKmsServersAsync(cancel);
        var own = new KmsFiles(parsed.Layout()).Read()?.Server;
        Results.Print(
            parsed,
            ["server", "public key", "of this machine"],
            [
                .. servers.Select(server =>
                    new Cell[]
                    {
                        server.Name,
                        Convert.ToHexStringLower(server.PublicKey.Span),
                        new(server.Name == own ? "yes" : "no", Data: JsonValue.Create(server.Name == own)),
                    }
                ),
            ]
        );
        return 0;
    }

    private static async Task<int> ListEpochsAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var epochs = await admin.ListTokenEpochsAsync(cancel);
        Results.Print(
            parsed,
            ["epoch", "began", "ends", "waits for"],
            [.. epochs.Select(epoch => new Cell[] { Cell.Number(epoch.Epoch), Day(epoch.Begun), Day(epoch.Ends), epoch.WaitsFor })]
        );
        if (!parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line("A deleted key is unrecoverable when all epochs that began before its deletion have ended.");
        }

        return 0;

        // Earlier releases did not record when an epoch began. Such an epoch has the time 1.
        static string Day(ulong seconds) =>
            seconds == 0 ? ""
            : seconds == 1 ? "before"
            : DateTimeOffset.FromUnixTimeSeconds((long)seconds).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
    }

    private static async Task<int> WithdrawAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var name = parsed.GetValue(Name)!;
        await ChangeAsync(parsed, admin, ApprovedOperation.WithdrawKmsServer, name, () => admin.WithdrawKmsServerAsync(name, cancel), cancel);
        Screen.Done($"{parsed.GetValue(Name)} may no longer use keys or change the KMS");
        if (new KmsFiles(parsed.Layout()).Read() is { } own && own.Server == name)
        {
            Screen.Line("This is the server of this machine. To enrol it again with a new identity:");
            Screen.Command(OwnCommand.In(parsed.Layout(), "kms create", "--cluster", own.Cluster));
        }

        return 0;
    }
}
