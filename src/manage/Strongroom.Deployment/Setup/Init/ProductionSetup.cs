using System.Net;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Endpoint.Changing;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Setup.Init;

/// <summary>The choices of <c>strongroom init</c> for <see cref="ClusterSetup"/>, and the steps that only production needs.</summary>
public sealed class ProductionSetup(
    Layout layout,
    IHsmCommands commands,
    IProgress<ProgressReport> progress,
    TimeProvider time,
    InitAnswers answers,
    SecretPrompt readSecret
) : CustomerChoices(layout)
{
    private readonly ClusterControl _clusters = new(layout);
    private byte[]? _rootsPassphrase;
    private string? _store;
    private ClusterAdmins? _admins;

    public override string Command => "init";

    // DIR/init.json has the answers.
    public override string[] OptionsToContinue => [];

    public override int HsmCount => answers.Hsms!.Length;

    public override bool WantsKms => answers.Kms != InitAnswers.None;

    public override IEnumerable<(string Name, Role Role)> Users =>
        [
            .. answers.Admins!.Except([InitAnswers.FirstAdmin]).Select(name => (name, Role.Admin)),
            .. answers.Applications!.Select(name => (name, Role.CryptoUser)),
        ];

    public override ProcedureStep[] FirstSteps =>
        [
            Check("check the answers", CheckAnswers),
            Ensure("create the identity CAs", CreateRoots).Unless(() => Roots.Exist || DeploymentFile.Read(Layout).Hsms is not []),
            Ensure("try the backup repository", SetUpRepositoryAsync),
        ];

    public override ProcedureStep[] StepsOfFirstAdmin =>
        [Ensure("turn the declined protections off", DeclineProtectionsAsync, id: "decline").Unless(IsDecliningOverAsync)];

    public override ProcedureStep[] LastSteps =>
        [
            Ensure("start the servers", cancel => new SupervisorControl(Layout, time).StartAsync(cancel), id: "start-servers"),
            Change("register the admins' keys, and require approvals", RequireApprovalsAsync, id: "require-approvals").Unless(AreApprovalsSetUpAsync),
            Ensure("write the files for clients", WriteClientFilesAsync, id: "client-files"),
            // The first backup can't copy the KMS's records while the KMS creates them.
            Ensure("wait for the servers", cancel => new Readiness(Layout, time).StartAsync(cancel), id: "await-servers"),
            // Only a development cluster, or one that 0.11.0 began to set up, can lack them.
            Ensure("turn the chosen protections on", EnableProtectionsAsync, id: "protect"),
        ];

    private ClusterAdmins Admins => _admins ??= new(_clusters, Cluster, answers, readSecret, progress);

    private CeremonyRoots Roots => new(answers.Ceremony!);

    private string RetryCommand => OwnCommand.In(Layout, Command);

    private bool NamesFipsModule => answers.FipsModule is not (null or InitAnswers.None);

    private (string Name, string? Value)[] RootOptions =>
        [("--share-set", answers.ShareSet), ("--tpm", answers.Tpm), ("--external-key", answers.ExternalKey), ("--external-key-env", answers.ExternalKeyEnv)];

    // Null keeps the value with which the HSM has created the cluster.
    private (string Name, bool? IsWanted)[] Protections =>
        [("wrap-with-trusted", answers.WrapWithTrusted), ("approve-rights", answers.ApproveRights), ("named-approvals", answers.NamedApprovals)];

    private WireSetting[] Declined => [.. Protections.Where(answer => answer.IsWanted == false).Select(answer => new WireSetting(answer.Name, "off"))];

    /// <summary>Returns the path of the key file that is needed to open the backups in a region's store. It is next to the folder of the roots.</summary>
    public static string BackupKeyFile(InitAnswers answers) => Path.Combine(Path.GetDirectoryName(answers.Ceremony!) ?? "/", "backups.key");

    /// <summary>Runs the set-up, and then clears all secrets.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        await using var choices = this; // Disposing this object clears the secrets.
        var provisioner = new HsmProvisioner(Layout, commands, progress, time);
        await new ClusterSetup(Layout, choices, provisioner, progress, time).RunAsync(cancel);
    }

    /// <summary>Backs up the finished cluster. An automatic backup may have run in the middle of the setup, and the next one is due a day later.</summary>
    public Task BackUpAsync(CancellationToken cancel) => new ManualBackups(Layout).StoreAsync(DeploymentFile.Read(Layout).Clusters[0], progress, time, cancel);

    public override async Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel)
    {
        var cluster = DeploymentFile.Read(Layout).Clusters.FirstOrDefault() ?? ClusterControl.New(answers.Mode!, time);
        RequireEarlierAnswers(cluster);
        _store = answers.Etcd?.StoreOf(cluster.Id);
        if (answers.Machine is { } machine && _clusters.Hsms(cluster) is [])
        {
            (cluster, _store) = await new NewEtcd(Layout, time).CreateAsync(cluster, machine, ParseAddress(answers.Hsms![0])!, cancel);
        }

        return cluster;
    }

    public override NewHsm ChooseHsm(DeployedCluster cluster, int index)
    {
        var address = ParseAddress(answers.Hsms![Math.Min(index, HsmCount - 1)]);
        var hsm = new NewHsm(answers.RootOfTrust, "a", answers.Ceremony!, address);
        if (index > 0)
        {
            return hsm; // Later HSMs copy the store and the options of the first one.
        }

        var chosen = RootOptions.Where(option => option.Value is not (null or InitAnswers.None));
        var options = chosen.SelectMany(option => new[] { option.Name, option.Value! }).ToList();

        // The module may have been updated since the answers were saved. So use them only if no HSM has one yet.
        if (NamesFipsModule && _clusters.Hsms(cluster).All(existing => FipsFiles.Of(Layout, existing.Id) is null))
        {
            options.AddRange(new FipsFiles(answers.FipsModule!, answers.FipsConfig!).Options);
        }

        return hsm with
        {
            Store = _store,
            Options = options,
        };
    }

    public override Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel) =>
        provisioner.StartAsync(hsm, RetryCommand, cancel);

    public override byte[] ReadRootsPassphrase()
    {
        var prompt = "Passphrase of the identity CAs and the cluster's CA";
        var file = answers.CeremonyPassphraseFile;
        _rootsPassphrase ??= Roots.ReadPassphrase(() => readSecret(file, prompt, isNew: false));
        return _rootsPassphrase;
    }

    public override Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel) =>
        Task.FromResult(answers.Ca == InitAnswers.Elsewhere ? RequireSignedElsewhere(certificates.ClusterCsr) : SignHere(certificates.ClusterCsr));

    public override byte[] ChoosePassword(string user, Role role) =>
        role == Role.Admin ? Admins.GetPassword(user, isNew: true) : new Applications(Layout).CreatePassword(user);

    public override void CreateEndpoint()
    {
        if (WantsKms && new KmsFiles(Layout).Read() is null)
        {
            new EndpointSetup(Layout, time).CreateIfMissing(ParseAddress(answers.Kms!), names: answers.Name);

            // The KMS takes over these IAM users at its first start. Later ones need approvals.
            Array.ForEach(answers.Applications!, new ApplicationAccess(Layout, progress, time).CreateMissing);
        }
    }

    public override async Task ApproveAsync(Func<Task> operation, CancellationToken cancel) =>
        await Admins.ChangeAsync(await AsAdminAsync(cancel), operation, cancel);

    public override async Task<WireAdminWord[]> PermitJoiningAsync(CancellationToken cancel) =>
        await Admins.GetCredentialsAsync(await AsAdminAsync(cancel), cancel);

    public override string DescribeUser(string user, Role role) =>
        base.DescribeUser(user, role) + (role == Role.Admin ? "" : $"; {new Applications(Layout).EnvironmentFileOf(user)} has its PIN");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _admins?.Dispose();
        CryptographicOperations.ZeroMemory(_rootsPassphrase);
    }

    protected override Task<HsmClient> LoginAsync(CancellationToken cancel) => Admins.LoginAsync(InitAnswers.FirstAdmin, cancel);

    private static IPAddress? ParseAddress(string answer) => answer == InitAnswers.Local ? null : IPAddress.Parse(answer);

    private void CheckAnswers()
    {
        var expectsOtherMachines = answers.Machine is not null;
        if (expectsOtherMachines && (answers.Hsms!.Contains(InitAnswers.Local) || answers.Kms == InitAnswers.Local))
        {
            throw new RefusalException(
                $"Other machines can't reach an address that is '{InitAnswers.Local}'.",
                "Give this machine's IP address in the answers \"hsms\" and \"kms\"."
            );
        }

        answers.RequireValidName();
        var areFipsAnswersValid = NamesFipsModule ? answers.Mode == "FIPS" : answers.FipsConfig is null;
        if (!areFipsAnswersValid)
        {
            throw new RefusalException("The answers \"fips_module\" and \"fips_config\" need each other, and the mode FIPS.");
        }
    }

    private void RequireEarlierAnswers(DeployedCluster cluster)
    {
        // Only an unfinished set-up is checked. After it, other commands change the HSM but not the saved answers.
        var firstHsm = _clusters.Hsms(cluster).FirstOrDefault();
        if (firstHsm is not null && new Journal(Layout).Find(Command, cluster: "") is null)
        {
            return;
        }

        (string Name, string? Value)[] given =
        [
            ("--mode", answers.Mode),
            ("--machine", answers.Machine),
            ("--address", ParseAddress(answers.Hsms![0])?.ToString()),
            ("--root-of-trust", answers.RootOfTrust),
            .. RootOptions,
            ("--etcd-endpoints", answers.Etcd is { } etcd ? string.Join(',', etcd.Endpoints) : null),
            ("--etcd-ca", answers.Etcd?.Ca),
            ("--etcd-cert", answers.Etcd?.Certificate),
            ("--etcd-key", answers.Etcd?.Key),
        ];
        new EarlierChoices(Layout, cluster, firstHsm).RefuseConflicts(
            given.Where(answer => answer.Value is not (null or InitAnswers.None)).Select(answer => (answer.Name, answer.Value!)),
            $"Set them in the file of --answers, or in {InitAnswers.FileOf(Layout)}. {EarlierChoices.AdviseEmptyFolder(Layout)}"
        );
        var conflicts = firstHsm is null ? "" : string.Join("; ", ListLaterConflicts(cluster));
        if (conflicts is not "")
        {
            throw new RefusalException(
                $"An earlier run has made other choices in {Layout.Root}, so this run can't apply these answers: {conflicts}.",
                $"To continue, set the earlier values in the file of --answers, or in {InitAnswers.FileOf(Layout)}. {EarlierChoices.AdviseEmptyFolder(Layout)}"
            );
        }
    }

    // Returns the answers that contradict what an earlier run has created. The set-up can only add, not change.
    private IEnumerable<string> ListLaterConflicts(DeployedCluster cluster)
    {
        var addresses = Array.ConvertAll(_clusters.Hsms(cluster), hsm => hsm.Address);
        bool HasOtherAddress() => addresses.Zip(answers.Hsms!).Skip(1).Any(pair => !Matches(answer: pair.Second, address: pair.First));
        if (addresses.Length > HsmCount || HasOtherAddress())
        {
            yield return $"\"hsms\" (earlier: {string.Join(", ", addresses)})";
        }

        if (!WantsKms && new KmsFiles(Layout).Read() is not null)
        {
            yield return "\"kms\" (the KMS exists)";
        }

        var endpoint = new EndpointFiles(Layout).Read();
        if (WantsKms && endpoint is not null && !Matches(answers.Kms!, endpoint.Address))
        {
            yield return $"\"kms\" (earlier: {endpoint.Address})";
        }

        var earlierNames = (endpoint?.Names ?? "").Split(',');
        if (endpoint is not null && answers.Name is { } name && !earlierNames.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            yield return $"\"name\" (earlier: {endpoint.Names ?? "not set"})";
        }

        var region = endpoint?.Region ?? EndpointRecord.DefaultRegion;
        if (answers.Backups == InitAnswers.None && new RegionFiles(Layout).Read(region)?.Store is { } store)
        {
            yield return $"\"backups\" (earlier: {store})";
        }

        static bool Matches(string answer, string address) =>
            ParseAddress(answer) is { } wanted ? wanted.Equals(IPAddress.Parse(address)) : IPAddress.IsLoopback(IPAddress.Parse(address));
    }

    private void CreateRoots()
    {
        var prompt = "New passphrase of the identity CAs and the cluster's CA";
        _rootsPassphrase = TypedText.KeepFirstForm(readSecret(answers.CeremonyPassphraseFile, prompt, isNew: true));
        Roots.Create(answers.Organisation!, _rootsPassphrase, time.GetUtcNow());
        progress.Done($"made two identity CAs in {answers.Ceremony}");
    }

    private async Task SetUpRepositoryAsync(CancellationToken cancel)
    {
        var region = new RegionFiles(Layout).HomeRegion;
        var current = new RegionFiles(Layout).Read(region);
        if (BackupAnswers.Read(answers, region, current, Layout.Root) is { } record && record != current)
        {
            await new RepositoryChange(Layout).RunAsync(region, record, BackupKeyFile(answers), cancel);
            progress.Done($"daily backups will go to {record.Store}");
        }
    }

    private (string Certificate, string Authority) SignHere(string request)
    {
        var authority = new CustomerAuthority(answers.Ca!);
        var now = time.GetUtcNow();
        if (!authority.Exists)
        {
            authority.CreateMissing(now, $"{answers.Organisation} HSM CA", ReadRootsPassphrase());
            progress.Done($"made your CA in {answers.Ca}; its key has the passphrase of the identity CAs");
        }

        return (authority.SignCluster(request, ReadRootsPassphrase(), now), authority.ReadCertificate());
    }

    private (string Certificate, string Authority) RequireSignedElsewhere(string request)
    {
        var folder = new CustomerFolder(Layout);
        if (folder.ReadSignedCertificate() is { } signed)
        {
            return signed;
        }

        folder.WriteRequest(request);
        throw new RefusalException(
            $"The cluster waits for a certificate of your CA. Have the CA sign {folder.RequestFile}.",
            $"Copy the certificate to {folder.SignedFile}, and the CA's own certificate to {folder.AuthorityFile}. Then go on:\n{RetryCommand}"
        );
    }

    // A run that has logged in may have created an admin who still needs a key. So the result is false for such a run.
    private async Task<bool> AreApprovalsSetUpAsync(CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(Cluster, cancel);
        var quorum = await client.GetQuorumSettingsAsync(cancel);
        return !IsLoggedIn && new[] { quorum.Quorum, quorum.User, quorum.Cluster }.All(number => number == (ulong)answers.Approvals);
    }

    private async Task RequireApprovalsAsync(CancellationToken cancel)
    {
        var admin = await AsAdminAsync(cancel);
        await Admins.RegisterKeysAsync(admin, cancel);
        await Admins.RequireApprovalsAsync(admin, cancel);
        progress.Done($"{answers.Approvals} of {answers.Admins!.Length} admins approve what changes users or the cluster");
    }

    private async Task WriteClientFilesAsync(CancellationToken cancel)
    {
        await ClientFiles.WriteMissingAsync(Layout, Cluster, cancel);
        ClientFiles.FollowHsms(Layout, Cluster);
        await EndpointStart.WaitAsync(Layout, progress, time, cancel);
        foreach (var application in WantsKms ? answers.Applications!.Where(new Applications(Layout).LacksAccessKey) : [])
        {
            await GiveAccessAsync(application, cancel);
        }

        await WriteBundlesAsync(cancel);
    }

    // For an application that a repeated run adds to a cluster whose KMS exists.
    private async Task GiveAccessAsync(string application, CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(Cluster, cancel);
        var access = new ApplicationAccess(Layout, progress, time);
        await Admins.ChangeAsync(client, () => Task.Run(() => access.CreateMissing(application), cancel), cancel);
    }

    // Writes the cluster's bundle for each application, and beside the admins' keys, where their commands find it.
    private async Task WriteBundlesAsync(CancellationToken cancel)
    {
        var bundle = await Bundle.CreateAsync(Layout, DeploymentFile.Read(Layout).Clusters[0], cancel);
        if (answers.AdminKeys is not null)
        {
            new AdminKeysFolder(answers.AdminKeys).WriteBundleIfMissing(bundle);
        }

        foreach (var application in answers.Applications!)
        {
            new Applications(Layout).WriteBundle(application, bundle);
        }
    }

    // A "no" counts only while the cluster is new. A repeated run must not undo what the admins have turned on since.
    private async Task<bool> IsDecliningOverAsync(CancellationToken cancel)
    {
        if (Declined is [] || CreatedUsers is not [])
        {
            return true;
        }

        await using var client = await _clusters.ConnectAsync(Cluster, cancel);
        return (await client.ListUsersAsync(cancel)).Count(user => user.Role == (ulong)Role.Admin) > 1;
    }

    // Also sends a setting that is already off, so that the HSM knows it as declined.
    private async Task DeclineProtectionsAsync(CancellationToken cancel) => await (await AsAdminAsync(cancel)).ChangeSettingsAsync(Declined, cancel);

    private async Task EnableProtectionsAsync(CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(Cluster, cancel);
        var settings = (await client.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), cancel)).Settings;
        if (NamesFipsModule && settings.Contains(new("require-fips-provider", "off")))
        {
            throw new RefusalException(
                $"The answers name a FIPS module, but {Cluster.Cluster} does not require one.",
                "When all its HSMs have one, an admin runs: strongroom setting set require-fips-provider on"
            );
        }

        var wanted = Protections.Where(answer => answer.IsWanted == true).Select(answer => new WireSetting(answer.Name, "on"));
        WireSetting[] missing = [.. wanted.Except(settings)];
        if (missing is not [])
        {
            var admin = await AsAdminAsync(cancel);
            await Admins.ChangeAsync(admin, () => admin.ChangeSettingsAsync(missing, cancel), cancel);
        }

        foreach (var (name, isWanted) in Protections.Where(answer => settings.Concat(missing).Contains(new(answer.Name, "on"))))
        {
            var howToDecline = isWanted == false ? $". The answer \"no\" counts only for a new cluster. Admins can run: strongroom setting set {name} off" : "";
            progress.Done($"the setting {name} is on{howToDecline}");
        }
    }
}
