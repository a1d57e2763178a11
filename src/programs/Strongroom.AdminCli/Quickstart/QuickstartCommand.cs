using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Starting;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Deployment.Setup.Development;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>
/// <c>strongroom quickstart</c> sets up a deployment, signs with a key in an HSM, and verifies the signature with
/// OpenSSL. It skips all steps that are already done.
/// </summary>
internal static class QuickstartCommand
{
    public const string Name = "quickstart";

    private static readonly Option<string> Mode = new Option<string>("--mode")
    {
        Description = "the cluster's mode, which can't be changed later: NON_FIPS or FIPS",
        HelpName = "MODE",
        DefaultValueFactory = _ => "NON_FIPS",
    }.AcceptOnlyFromAmong("NON_FIPS", "FIPS");

    private static readonly Option<int> Hsms = new("--hsms")
    {
        Description = "number of HSMs in the cluster, in zones a, b, c …; existing HSMs are kept",
        HelpName = "N",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<bool> Verbose = new("--verbose", "-v")
    {
        Description = "show every command that runs; DIR/quickstart.log always contains them",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            Name,
            "Create a development cluster on this machine: one HSM, a crypto user, a first signing key and a KMS. You can repeat the command at any time; finished steps are kept.",
            "strongroom quickstart --dir .strongroom",
            RunAsync,
            CommandLineOptions.Directory,
            Mode,
            Hsms,
            StoreOption.Store,
            Verbose
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var wanted = parsed.GetValue(Hsms);
        if (wanted is < 1 or > ClusterLimits.MaxHsms)
        {
            throw new RefusalException($"A cluster has 1 to {ClusterLimits.MaxHsms} HSMs, not {wanted}.");
        }

        DevelopmentMode.Refuse(layout);
        layout.Create();
        Screen.Heading($"Strongroom in {layout.Root}");
        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        using (var transcript = new Transcript(layout.QuickstartLog, parsed.GetValue(Verbose)))
        {
            var pin = await SetUpAsync(parsed, layout, transcript, cancel);
            await new FirstSignature(layout, ToolEnvironment.For(layout, ClientFiles.TokenLabel, pin)).ShowAsync(transcript, cancel);
            await EndpointStart.WaitAsync(layout, Screen.Progress, TimeProvider.System, cancel);
            await new FirstEncryption(layout).ShowAsync(transcript, cancel);
        }

        ShowNext(layout);
        return 0;
    }

    // Returns the PIN of the crypto user.
    private static async Task<string> SetUpAsync(ParseResult parsed, Layout layout, Transcript transcript, CancellationToken cancel)
    {
        DevelopmentCeremony.CreateMissingRoots(layout, Screen.Progress, TimeProvider.System);
        var clusters = new ClusterControl(layout);
        var cluster = DeploymentFile.Read(layout).Clusters is [var first, ..] ? first : ClusterControl.New(parsed.GetValue(Mode)!, TimeProvider.System);
        (cluster, var hsm, var state) = await StartAsync(parsed, layout, cluster, cancel);
        var customer = new CustomerSide(layout, cluster);
        if (state == HsmRunState.Blank)
        {
            await Provisioner(layout).CertifyAsync(hsm, layout.Ceremony, default, cancel);
            await new OwnCluster(layout, Screen.Progress, TimeProvider.System).CreateAsync(cluster);
            Screen.Done($"{cluster.Cluster} is created; its hardware identity is certified under both identity CAs");
            state = HsmRunState.Uninitialized;
        }

        if (state == HsmRunState.Uninitialized)
        {
            await customer.ClaimAsync(clusters, cancel);
            state = HsmRunState.Initialized;
        }

        if (state == HsmRunState.Initialized)
        {
            await customer.ActivateAsync(clusters, cancel);
        }

        var pin = await customer.CryptoUserAsync(clusters, cancel);

        // The endpoint is created first, because the KMS reads its accounts and its region when it starts. Both start during the next steps.
        var (console, isNew) = (new ConsoleFiles(layout), !new EndpointFiles(layout).Exist);
        var endpoint = new EndpointSetup(layout, TimeProvider.System).Run();

        // An existing deployment gets no console that its owner has not asked for.
        if (isNew && !console.Exist)
        {
            console.Write(ConsoleFiles.Default(endpoint));
        }

        await customer.EnrolKmsAsync(clusters, cancel);
        await new SupervisorControl(layout).StartAsync(cancel);
        await AddHsmsAsync(layout, clusters, cluster, customer, parsed.GetValue(Hsms), cancel);
        await ClientFiles.WriteAsync(layout, cluster, pin, cancel);
        Screen.Done($"wrote {layout.EnvironmentFile}");
        transcript.Finish($"{cluster.Cluster} is active, with an admin, a crypto user and a KMS");
        return pin;
    }

    // Starts the cluster's first HSM. A cluster that an earlier run left unfinished is replaced by one with the same mode and kind of store.
    private static async Task<(DeployedCluster Cluster, HsmRecord Hsm, HsmRunState State)> StartAsync(
        ParseResult parsed,
        Layout layout,
        DeployedCluster cluster,
        CancellationToken cancel
    )
    {
        cluster = await StoreAsync(parsed, layout, cluster, cancel);
        var provisioner = Provisioner(layout);
        var hsm = await provisioner.FindOrCreateFirstAsync(cluster, new NewHsm("file", "a", layout.Ceremony), cancel);
        var state = await Screen.StepAsync(
            $"starting {hsm.Hsm}",
            () => provisioner.StartAsync(hsm, OwnCommand.In(layout, "quickstart"), cancel),
            _ => $"{hsm.Hsm} runs on {hsm.Address}"
        );
        if (!await new OwnCluster(layout, Screen.Progress, TimeProvider.System).DeleteIfUnfinishedAsync(cluster, state, cancel))
        {
            return (cluster, hsm, state);
        }

        var next = ClusterControl.New(cluster.Mode, TimeProvider.System);
        return await StartAsync(parsed, layout, cluster.Etcd is null ? next : OwnEtcd.Create(layout, next), cancel);
    }

    // A new etcd is created before the cluster, because it stores the cluster's first records. Later it starts together with the HSMs.
    private static async Task<DeployedCluster> StoreAsync(ParseResult parsed, Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var isNew = DeploymentFile.Read(layout).Clusters.Length == 0;
        var wanted = StoreOption.IsChosen(parsed) ? StoreOption.IsEtcd(parsed) : (bool?)null;
        if (!isNew && wanted is { } etcd && etcd != new ClusterStore(layout, cluster).IsEtcd)
        {
            throw new RefusalException(
                $"{cluster.Cluster} in {layout.Root} has its records {(etcd ? "in SQLite, not in etcd" : "in etcd, not in SQLite")}, and keeps them there.",
                "Leave --store out, or choose another --dir."
            );
        }

        if (isNew && wanted == true)
        {
            cluster = OwnEtcd.Create(layout, cluster);
        }

        if (cluster.Etcd is { } members)
        {
            var own = new OwnEtcd(layout, cluster.Id, members);
            await Screen.StepAsync(
                "starting etcd",
                async () =>
                {
                    await new SupervisorControl(layout).StartAsync(cancel);
                    await own.WaitAsync(cancel);
                    return members;
                },
                started => $"etcd runs with {started.Length} members, on {string.Join(", ", started.Select(member => member.Address))}"
            );
        }

        return cluster;
    }

    private static async Task AddHsmsAsync(
        Layout layout,
        ClusterControl clusters,
        DeployedCluster cluster,
        CustomerSide customer,
        int wanted,
        CancellationToken cancel
    )
    {
        var provisioner = Provisioner(layout);
        if (clusters.Hsms(cluster).Length < wanted || await provisioner.FindUnjoinedAsync(cluster, cancel) is not null)
        {
            await customer.AllowJoiningAsync(clusters, cancel);
        }

        while (clusters.Hsms(cluster).Length < wanted || await provisioner.FindUnjoinedAsync(cluster, cancel) is not null)
        {
            var zone = ((char)('a' + (clusters.Hsms(cluster).Length % 3))).ToString();
            await provisioner.AddAsync(cluster, new NewHsm(null, zone, layout.Ceremony), default, [], OwnCommand.In(layout, "quickstart"), cancel);
        }
    }

    private static void ShowNext(Layout layout)
    {
        var console = new ConsoleFiles(layout).Read();
        if (console is not null)
        {
            Screen.Done($"the web console is at {console.PublicAddress}");
        }

        Screen.Line();
        Screen.Heading("Next");
        Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
        Screen.Command("pkcs11-tool --module \"$STRONGROOM_PKCS11_MODULE\" --login --pin env:STRONGROOM_PIN --list-objects");
        Screen.Command(OwnCommand.In(layout, console is null ? "console enable" : "console"));
        Screen.Line();
        Screen.Line($"The passwords are in {layout.Customer}. The commands that ran are in {layout.QuickstartLog}.");
        Screen.Line($"To stop everything, run: {OwnCommand.In(layout, "stop")}");
        Screen.Warning(
            "This is a development set-up: the identity CAs, your CA and all passwords are stored on this machine, and the HSM unseals itself from a file beside its data."
        );
    }

    private static HsmProvisioner Provisioner(Layout layout) => new(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
}
