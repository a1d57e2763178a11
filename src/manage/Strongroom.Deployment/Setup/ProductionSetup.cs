using System.Net;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clients.Apps;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Starting;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Setup;

/// <summary>Sets up a production cluster from the answers. Steps that are already done are skipped, so an interrupted run can be continued.</summary>
public sealed class ProductionSetup(
    Layout layout,
    IHsmCommands commands,
    IProgress<ProgressReport> progress,
    TimeProvider time,
    InitAnswers answers,
    SecretPrompt readSecret
)
{
    private const string SignedFile = "cluster.crt",
        AuthorityFile = "cluster-ca.crt";

    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);
    private readonly string _again = OwnCommand.In(layout, "init");
    private byte[]? _ceremonyPassphrase;

    public async Task RunAsync(CancellationToken cancel)
    {
        if (answers.Machine is not null && (answers.Hsms!.Contains(InitAnswers.Local) || answers.Kms == InitAnswers.Local))
        {
            throw new RefusalException(
                $"Other machines can't reach an address that is '{InitAnswers.Local}'.",
                "Give this machine's IP address in the answers \"hsms\" and \"kms\"."
            );
        }

        answers.RequireValidName();

        if (answers.FipsModule is null or InitAnswers.None ? answers.FipsConfig is not null : answers.Mode != "FIPS")
        {
            throw new RefusalException("The answers \"fips_module\" and \"fips_config\" need each other, and the mode FIPS.");
        }

        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        try
        {
            MakeRoots();
            await StoreBackupsAsync(cancel);
            var (cluster, state) = await CreateClusterAsync(cancel);
            if (state == HsmRunState.Uninitialized)
            {
                await InitializeAsync(cluster, cancel);
                state = HsmRunState.Initialized;
            }

            using var admins = new ClusterAdmins(_clusters, cluster, answers, readSecret, progress);
            if (state == HsmRunState.Initialized)
            {
                await ActivateAsync(cluster, admins, cancel);
            }

            await FinishAsync(cluster, admins, cancel);
            await StartServersAsync(cancel);
            await ProtectAsync(cluster, admins, cancel);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(_ceremonyPassphrase);
        }
    }

    // This is the last step, because the applications' own credentials would need approvals afterwards.
    private async Task ProtectAsync(DeployedCluster cluster, ClusterAdmins admins, CancellationToken cancel)
    {
        (string Name, bool? IsWanted)[] offers = [("wrap-with-trusted", answers.WrapWithTrusted), ("approve-rights", answers.ApproveRights)];
        await using var anyone = await _clusters.ConnectAsync(cluster, cancel);
        var present = (await anyone.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), cancel)).Settings;
        if (answers.FipsModule is not (null or InitAnswers.None) && present.Contains(new("require-fips-provider", "off")))
        {
            throw new RefusalException(
                $"The answers name a FIPS module, but {cluster.Cluster} does not require one.",
                "When all its HSMs have one, an admin runs: cloudhsm-cli cluster setting set --require-fips-provider on"
            );
        }

        WireSetting[] missing = [.. offers.Where(offer => offer.IsWanted == true).Select(offer => new WireSetting(offer.Name, "on")).Except(present)];
        if (missing is not [])
        {
            await using var admin = await admins.LoginAsync(InitAnswers.FirstAdmin, cancel);
            await admins.ChangeAsync(admin, QuorumService.Cluster, change: null, () => admin.ChangeSettingsAsync(missing, cancel), cancel);
            Array.ForEach(missing, setting => progress.Done($"the setting {setting.Name} is on"));
        }
    }

    private async Task StartServersAsync(CancellationToken cancel)
    {
        foreach (var application in answers.Kms == InitAnswers.None ? [] : answers.Applications!)
        {
            new ApplicationAccess(layout, progress, time).CreateMissing(application);
        }

        await EndpointStart.WaitAsync(layout, progress, time, cancel);
        await WriteBundlesAsync(cancel);

        // The backup that follows can't copy the KMS's records while the KMS creates them.
        var status = await new Readiness(layout, time).StartAsync(cancel);
        foreach (var lacking in status.Hsms.Where(hsm => hsm.Counters.ContainsKey(KmsKeyArrival.Missing)))
        {
            await new KmsKeyArrival(layout, time).WaitAsync(DeploymentFile.Read(layout).Hsms.Single(hsm => hsm.Hsm == lacking.Hsm), cancel);
        }
    }

    /// <summary>Backs up the finished cluster. An automatic backup may have run in the middle of the setup, and the next one is due a day later.</summary>
    public Task BackUpAsync(CancellationToken cancel) => new ManualBackups(layout).StoreAsync(DeploymentFile.Read(layout).Clusters[0], progress, time, cancel);

    // Admins find the cluster through the file beside their keys.
    private async Task WriteBundlesAsync(CancellationToken cancel)
    {
        var bundle = await Bundle.OfAsync(layout, DeploymentFile.Read(layout).Clusters[0], cancel);
        if (Directory.Exists(answers.AdminKeys) && Path.Combine(answers.AdminKeys, Bundle.OfAdmins) is var file && !File.Exists(file))
        {
            bundle.Write(file);
        }

        foreach (var application in answers.Applications!)
        {
            new Applications(layout).WriteBundle(application, bundle);
        }
    }

    // The steps that need an admin. The admin's password is asked for only if a step is left to do.
    private async Task FinishAsync(DeployedCluster cluster, ClusterAdmins admins, CancellationToken cancel)
    {
        await using var anyone = await _clusters.ConnectAsync(cluster, cancel);
        var users = await anyone.ListUsersAsync(cancel);
        var quorum = await anyone.GetQuorumSettingsAsync(cancel);
        string[] newAdmins = [.. answers.Admins!.Where(name => !users.Any(user => user.Name == name && user.Role == (ulong)Role.Admin))];
        string[] newApplications = [.. answers.Applications!.Where(name => !users.Any(user => user.Name == name && user.Role == (ulong)Role.CryptoUser))];
        var isKmsMissing = answers.Kms != InitAnswers.None && new KmsFiles(layout).Read() is null;
        var areApprovalsMissing = new[] { quorum.Quorum, quorum.User, quorum.Cluster }.Any(number => number != (ulong)answers.Approvals);
        if (newAdmins.Length + newApplications.Length > 0 || isKmsMissing || areApprovalsMissing || await AreHsmsMissingAsync(cluster, cancel))
        {
            await using var admin = await admins.LoginAsync(InitAnswers.FirstAdmin, cancel);
            await AddHsmsAsync(cluster, admins, admin, cancel);
            await CreateUsersAsync(admins, admin, newAdmins, newApplications, cancel);
            if (isKmsMissing)
            {
                await CreateKmsAsync(cluster, admins, admin, cancel);
            }

            await admins.RegisterKeysAsync(admin, cancel);
            await admins.RequireApprovalsAsync(admin, cancel);
            progress.Done($"{answers.Approvals} of {answers.Admins!.Length} admins approve what changes users or the cluster");
        }

        await ClientFiles.WriteMissingAsync(layout, cluster, cancel);
        ClientFiles.FollowHsms(layout, cluster);
    }

    private void MakeRoots()
    {
        var roots = new CeremonyRoots(answers.Ceremony!);
        if (!roots.Exist && DeploymentFile.Read(layout).Hsms.Length == 0)
        {
            roots.Create(answers.Organisation!, CeremonyPassphrase(isNew: true), time.GetUtcNow());
            progress.Done($"made two identity CAs in {answers.Ceremony}");
        }
    }

    private async Task StoreBackupsAsync(CancellationToken cancel)
    {
        var region = new EndpointFiles(layout).Read()?.Region ?? EndpointRecord.DefaultRegion;
        var present = new RegionFiles(layout).Read(region);
        if (BackupAnswers.Read(answers, region, present, layout.Root) is { } record && record != present)
        {
            await new RegionStoreChange(layout).RunAsync(region, record, BackupKeyFile(answers), cancel);
            progress.Done($"daily backups will go to {record.Store}");
        }
    }

    /// <summary>Returns the path of the key file that is needed to open the backups in a region's store. It is next to the folder of the roots.</summary>
    public static string BackupKeyFile(InitAnswers answers) => Path.Combine(Path.GetDirectoryName(answers.Ceremony!) ?? "/", "backups.key");

    private async Task<(DeployedCluster Cluster, HsmRunState State)> CreateClusterAsync(CancellationToken cancel)
    {
        var cluster = DeploymentFile.Read(layout).Clusters is [var first, ..] ? first : ClusterControl.New(answers.Mode!, time);
        var store = answers.Etcd?.StoreOf(cluster.Id);
        if (answers.Machine is { } machine && _clusters.Hsms(cluster) is [])
        {
            (cluster, store) = await new NewEtcd(layout, time).CreateAsync(cluster, machine, Address(answers.Hsms![0])!, cancel);
        }

        var hsm = await _provisioner.FindOrCreateFirstAsync(
            cluster,
            new NewHsm(answers.RootOfTrust, "a", answers.Ceremony!, Address(answers.Hsms![0]), store)
            {
                Options =
                [
                    .. answers.ShareSet is { } set ? ["--share-set", set] : (string[])[],
                    .. answers.Tpm is { } tpm ? ["--tpm", tpm] : (string[])[],
                    .. answers.ExternalKey is { } key ? ["--external-key", key] : (string[])[],
                    .. answers.ExternalKeyEnv is { } variables and not InitAnswers.None ? ["--external-key-env", variables] : (string[])[],
                    // The saved answers stay as they are when the module is updated.
                    .. answers.FipsModule is { } module and not InitAnswers.None && _clusters.Hsms(cluster).All(made => FipsFiles.Of(layout, made.Id) is null)
                        ? new FipsFiles(module, answers.FipsConfig!).Options
                        : [],
                ],
            },
            cancel
        );
        var state = await _provisioner.StartAsync(hsm, _again, cancel);
        var own = new OwnCluster(layout, progress, time);
        if (await own.DeleteIfUnfinishedAsync(cluster, state, cancel))
        {
            return await CreateClusterAsync(cancel);
        }

        if (state == HsmRunState.Blank)
        {
            await _provisioner.CertifyAsync(hsm, answers.Ceremony!, CeremonyPassphrase(isNew: false), cancel);
            await own.CreateAsync(cluster);
            progress.Done($"created {cluster.Cluster} in {hsm.Hsm}, which serves on {hsm.Address}");
            state = HsmRunState.Uninitialized;
        }

        // After a restart of the machine or an interrupted run, the other HSMs may be sealed too.
        foreach (var other in _clusters.Hsms(cluster).Where(other => other.Hsm != hsm.Hsm))
        {
            await _provisioner.StartAsync(other, _again, cancel);
        }

        return (cluster, state);
    }

    private async Task InitializeAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var request = (await _clusters.GetCertificatesAsync(cluster, cancel)).ClusterCsr;
        var (certificate, authority) = answers.Ca == InitAnswers.Elsewhere ? SignedElsewhere(request) : SignHere(request);
        await _clusters.InitializeAsync(cluster, certificate, authority, cancel);
        progress.Done($"{cluster.Cluster} has a certificate of your CA");
    }

    private (string Certificate, string Authority) SignHere(string request)
    {
        var authority = new CustomerAuthority(answers.Ca!);
        var now = time.GetUtcNow();
        if (!authority.Exists)
        {
            Directory.CreateDirectory(answers.Ca!, PrivateFile.OwnerOnlyDirectory);
            authority.CreateMissing(now, $"{answers.Organisation} HSM CA", CeremonyPassphrase(isNew: false));
            progress.Done($"made your CA in {answers.Ca}; its key has the passphrase of the identity CAs");
        }

        return (authority.SignCluster(request, CeremonyPassphrase(isNew: false), now), File.ReadAllText(authority.CertificateFile));
    }

    private (string Certificate, string Authority) SignedElsewhere(string request)
    {
        var (signed, authority) = (Path.Combine(layout.Customer, SignedFile), Path.Combine(layout.Customer, AuthorityFile));
        if (File.Exists(signed) && File.Exists(authority))
        {
            return (Files.SavedText.ReadPemFile(signed), Files.SavedText.ReadPemFile(authority));
        }

        var file = Path.Combine(layout.Customer, "cluster.csr");
        PrivateFile.Write(file, request, PrivateFile.Everyone);
        throw new RefusalException(
            $"The cluster waits for a certificate of your CA. Have the CA sign {file}.",
            $"Copy the certificate to {signed}, and the CA's own certificate to {authority}. Then go on:\n{_again}"
        );
    }

    private async Task ActivateAsync(DeployedCluster cluster, ClusterAdmins admins, CancellationToken cancel)
    {
        var code = new ActivationCode(layout);
        await _clusters.ActivateAsync(cluster, code.Read(cluster), admins.Password(InitAnswers.FirstAdmin, isNew: true), cancel);
        code.Delete();
        progress.Done($"{cluster.Cluster} is active");
    }

    private async Task<bool> AreHsmsMissingAsync(DeployedCluster cluster, CancellationToken cancel) =>
        _clusters.Hsms(cluster).Length < answers.Hsms!.Length || await _provisioner.FindUnjoinedAsync(cluster, cancel) is not null;

    private async Task AddHsmsAsync(DeployedCluster cluster, ClusterAdmins admins, HsmClient admin, CancellationToken cancel)
    {
        while (await AreHsmsMissingAsync(cluster, cancel))
        {
            var at = Math.Min(_clusters.Hsms(cluster).Length, answers.Hsms!.Length - 1);
            await _provisioner.AddAsync(
                cluster,
                new NewHsm(answers.RootOfTrust, ((char)('a' + (at % 3))).ToString(), answers.Ceremony!, Address(answers.Hsms[at])),
                CeremonyPassphrase(isNew: false),
                await admins.CredentialsAsync(admin, cancel),
                _again,
                cancel
            );
        }
    }

    private async Task CreateUsersAsync(ClusterAdmins admins, HsmClient admin, string[] newAdmins, string[] newApplications, CancellationToken cancel)
    {
        var applications = new Applications(layout);
        foreach (var name in newAdmins)
        {
            await CreateAsync(name, Role.Admin, admins.Password(name, isNew: true));
            progress.Done($"created the admin {name}");
        }

        foreach (var name in newApplications)
        {
            await CreateAsync(name, Role.CryptoUser, applications.Password(name));
            progress.Done($"created the crypto-user {name}; {applications.EnvironmentOf(name)} has its PIN");
        }

        Task CreateAsync(string name, Role role, byte[] password) =>
            admins.ChangeAsync(
                admin,
                QuorumService.User,
                new ApprovedChange(ApprovedOperation.CreateUser, name, role),
                () => admin.CreateUserAsync(name, role, password, cancel),
                cancel
            );
    }

    private async Task CreateKmsAsync(DeployedCluster cluster, ClusterAdmins admins, HsmClient admin, CancellationToken cancel)
    {
        new EndpointSetup(layout, time).Run(Address(answers.Kms!), names: answers.Name);
        var files = new KmsFiles(layout);
        var name = await files.ServerNameAsync(cluster, admin, cancel);
        await admins.ChangeAsync(
            admin,
            QuorumService.Cluster,
            new ApprovedChange(ApprovedOperation.EnrolKmsServer, name),
            () => files.CreateAsync(cluster, admin, cancel),
            cancel
        );
        await new SupervisorControl(layout, time).StartAsync(cancel);
        progress.Done($"the KMS makes its keys in {cluster.Cluster}");
    }

    // Asks for the passphrase only once in a run. The roots' keys are encrypted, unless somebody created them without a passphrase.
    private byte[] CeremonyPassphrase(bool isNew)
    {
        if (_ceremonyPassphrase is null)
        {
            var roots = new CeremonyRoots(answers.Ceremony!);
            _ceremonyPassphrase =
                isNew ? readSecret(answers.CeremonyPassphraseFile, "New passphrase of the roots and the CA", isNew: true)[0]
                : roots.AreEncrypted ? roots.Choose(readSecret(answers.CeremonyPassphraseFile, "Passphrase of the roots and the CA", isNew: false))
                : [];
            if (!isNew)
            {
                roots.Check(_ceremonyPassphrase);
            }
        }

        return _ceremonyPassphrase;
    }

    private static IPAddress? Address(string answer) => answer == InitAnswers.Local ? null : IPAddress.Parse(answer);
}
