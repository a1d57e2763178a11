using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Setup;

/// <summary>
/// The procedure that sets up a cluster. <c>init</c>, <c>quickstart</c>, <c>dev</c>, <c>cluster create</c> and the CloudHSM API differ only in their
/// <see cref="SetupChoices"/>. As in CloudHSM, the first HSM goes from blank to uninitialized, initialized and active. That state says which steps are done.
/// </summary>
public sealed class ClusterSetup(Layout layout, SetupChoices choices, HsmProvisioner provisioner, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);
    private readonly OwnCluster _ownCluster = new(layout, progress, time);

    // Earlier steps set these for later ones.
    private DeployedCluster _cluster = null!;
    private HsmRunState _state;
    private (string Name, Role Role)[]? _missingUsers;

    /// <summary>The result for an <see cref="UnclaimedCluster"/>. Nobody can get its activation code again.</summary>
    public CreatedCluster? Created { get; private set; }

    internal Procedure Procedure =>
        new(choices.Command, [.. choices.FirstSteps, .. HsmSteps, .. choices is CustomerChoices ? CustomerSteps : UnclaimedSteps])
        {
            OptionsToContinue = choices.OptionsToContinue,

            // The other callers have the lock already, or share their folder with no other command.
            TakesLock = choices.OptionsToContinue is not null,
        };

    private ProcedureStep[] HsmSteps =>
        [
            Ensure("prepare the store", PrepareClusterAsync),
            Prepare("create the first HSM", CreateHsmAsync, id: "create-hsm").Unless(() => Hsms is not []),
            Ensure("start and unseal the first HSM", StartHsmAsync, id: "start-hsm"),
            Prepare("certify the HSM", CertifyAsync, id: "certify").Unless(() => _state != HsmRunState.Blank),
        ];

    private ProcedureStep[] UnclaimedSteps => [Check("check that the HSM is blank", RequireBlank), Change("create the cluster", CreateUnclaimedAsync)];

    private ProcedureStep[] CustomerSteps =>
        [
            Change("create the cluster", CreateAsync, id: "create-cluster").Unless(() => _state != HsmRunState.Blank),
            Ensure("start and unseal the other HSMs", StartOthersAsync, id: "start-others"),
            Change("get a certificate of the customer's CA", InitializeAsync, id: "initialize").Unless(() => _state != HsmRunState.Uninitialized),
            Change("set the first admin's password", ActivateAsync, id: "activate").Unless(() => _state != HsmRunState.Initialized),
            .. Customer.StepsOfFirstAdmin,
            Change("add the other HSMs", AddHsmsAsync, id: "add-hsms").Unless(HasAllHsmsAsync),
            Change("create the users", CreateUsersAsync, id: "create-users").Unless(HasAllUsersAsync),
            // The KMS reads the endpoint's accounts and region when it starts.
            Ensure("create the endpoint", Customer.CreateEndpoint, id: "create-endpoint"),
            Change("enrol the KMS", EnrolKmsAsync, id: "enrol-kms").Unless(() => !Customer.WantsKms || new KmsFiles(layout).Read() is not null),
            .. Customer.LastSteps,
            Ensure("wait until every HSM has the KMS's keys", AwaitKmsKeysAsync, id: "await-kms-keys").Unless(() => Customer.HsmCount == 1),
        ];

    private CustomerChoices Customer => (CustomerChoices)choices;

    private HsmRecord[] Hsms => _clusters.Hsms(_cluster);

    public Task RunAsync(CancellationToken cancel) => new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);

    private async Task PrepareClusterAsync(CancellationToken cancel)
    {
        _cluster = await choices.PrepareClusterAsync(cancel);
        (choices as CustomerChoices)?.Cluster = _cluster;
        if (choices is UnclaimedCluster)
        {
            var wanted = choices.ChooseHsm(_cluster, 0);
            var earlierHsm = Hsms.FirstOrDefault();
            var howToBeginAgain = HowToCreateAnother();
            new EarlierChoices(layout, _cluster, earlierHsm).RefuseConflicts(wanted.Given, howToBeginAgain);
            EarlierChoices.RequireSameIdentityCas(layout, earlierHsm, wanted.Ceremony, howToBeginAgain);
        }

        if (Hsms is [var first, ..])
        {
            FipsFiles.RequireSameOptions(layout, first, choices.ChooseHsm(_cluster, 0).Options);
        }
    }

    // Without --cluster, the command would continue the same unfinished cluster.
    private string HowToCreateAnother() =>
        UnclaimedCluster.FindUnfinished(layout)?.Cluster == _cluster.Cluster
            ? $"To begin again, first run: {OwnCommand.In(layout, "cluster delete", _cluster.Cluster)}"
            : "To create another cluster, leave out --cluster.";

    private async Task CreateHsmAsync(CancellationToken cancel)
    {
        var first = choices.ChooseHsm(_cluster, 0);
        DevelopmentClusters.RefuseBesideProduction(layout, first.RootOfTrust ?? RootsOfTrust.InFile);
        await provisioner.CreateAsync(_cluster, first, cancel);
    }

    private async Task StartHsmAsync(CancellationToken cancel)
    {
        _state = await choices.StartAsync(provisioner, Hsms[0], cancel);

        // If an earlier run was killed before it stored the activation code, nobody can use its cluster. Start over.
        if (choices is CustomerChoices && await _ownCluster.DeleteIfUnfinishedAsync(_cluster, _state, cancel))
        {
            await PrepareClusterAsync(cancel);
            await CreateHsmAsync(cancel);
            _state = await choices.StartAsync(provisioner, Hsms[0], cancel);
        }
    }

    private Task CertifyAsync(CancellationToken cancel) =>
        provisioner.CertifyAsync(Hsms[0], choices.ChooseHsm(_cluster, 0).Ceremony, choices.ReadRootsPassphrase(), cancel);

    private void RequireBlank()
    {
        if (_state != HsmRunState.Blank)
        {
            throw new RefusalException(
                $"{_cluster.Cluster} already exists. Only the run that created it could show its activation code.",
                $"If you have no code, nobody has used the cluster. Delete it, and create another one:\n{OwnCommand.In(layout, "cluster delete", _cluster.Cluster)}"
            );
        }
    }

    private async Task CreateUnclaimedAsync(CancellationToken cancel)
    {
        CryptographicOperations.ZeroMemory(choices.ReadRootsPassphrase()); // Only the certification needed it.
        try
        {
            Created = await _clusters.CreateClusterAsync(_cluster, cancel);
        }
        catch (HsmRefusedException refused) when (choices is UnclaimedCluster { CommandToContinue: not "" } unclaimed)
        {
            throw new RefusalException($"The HSM was created, but not {_cluster.Cluster}: {refused.Message}", unclaimed.CommandToContinue);
        }

        if (Hsms[0].RootOfTrust == RootsOfTrust.InFile)
        {
            progress.Warning(DevelopmentClusters.Notice);
        }
    }

    private async Task CreateAsync(CancellationToken cancel)
    {
        await _ownCluster.CreateAsync(_cluster);
        _state = HsmRunState.Uninitialized;
        progress.Done(Customer.DescribeCreation(Hsms[0]));
    }

    private async Task StartOthersAsync(CancellationToken cancel)
    {
        foreach (var other in Hsms[1..])
        {
            await choices.StartAsync(provisioner, other, cancel);
        }
    }

    private async Task InitializeAsync(CancellationToken cancel)
    {
        var (certificate, authority) = await Customer.SignAsync(await _clusters.GetCertificatesAsync(_cluster, cancel), cancel);
        await _clusters.InitializeAsync(_cluster, certificate, authority, cancel);
        _state = HsmRunState.Initialized;
        progress.Done(Customer.DescribeCertificate());
    }

    private async Task ActivateAsync(CancellationToken cancel)
    {
        var code = new ActivationCode(layout);
        await _clusters.ActivateAsync(_cluster, code.Read(_cluster), Customer.ChoosePassword(InitAnswers.FirstAdmin, Role.Admin), cancel);
        code.Delete();
        _missingUsers = [.. Customer.Users];
        progress.Done(Customer.DescribeActivation());
    }

    // The first HSM creates the cluster, so only further HSMs must join it.
    private async Task<bool> HasAllHsmsAsync(CancellationToken cancel) =>
        Hsms.Length >= Customer.HsmCount && (Hsms.Length == 1 || await provisioner.FindUnjoinedAsync(_cluster, cancel) is null);

    private async Task AddHsmsAsync(CancellationToken cancel)
    {
        await Customer.AsAdminAsync(cancel);
        var passphrase = choices.ReadRootsPassphrase();
        var admins = await Customer.PermitJoiningAsync(cancel);
        do
        {
            var nextZone = "abc"[Hsms.Length % 3];
            var wanted = choices.ChooseHsm(_cluster, Hsms.Length) with { Zone = $"{nextZone}" };
            await provisioner.AddAsync(_cluster, wanted, passphrase, admins, OwnCommand.In(layout, choices.Command), cancel);
        } while (!await HasAllHsmsAsync(cancel));
    }

    // Also sets _missingUsers for the next step. Users that an admin has deleted don't count as missing.
    private async Task<bool> HasAllUsersAsync(CancellationToken cancel)
    {
        if (_missingUsers is null)
        {
            await using var client = await _clusters.ConnectAsync(_cluster, cancel);
            var existing = (await client.ListUsersAsync(cancel)).Select(user => (user.Name, (Role)user.Role));
            var absent = Customer.Users.Except(existing).ToArray();
            var deleted = Array.FindAll(absent, user => Customer.CreatedUsers.Contains(user.Name));
            _missingUsers = [.. absent.Except(deleted)];
            foreach (var (name, role) in deleted)
            {
                var command = role == Role.Admin ? "admin create" : "app create";
                progress.Warning($"{name} is not created, because a finished set-up has had this user. To add it, use `strongroom {command}`.");
            }
        }

        return _missingUsers is [];
    }

    private async Task CreateUsersAsync(CancellationToken cancel)
    {
        var admin = await Customer.AsAdminAsync(cancel);
        foreach (var (name, role) in _missingUsers!)
        {
            var password = Customer.ChooseNewPassword(name, role);
            await Customer.ApproveAsync(() => admin.CreateUserAsync(name, role, password, cancel), cancel);
            progress.Done(Customer.DescribeUser(name, role));
        }
    }

    private async Task EnrolKmsAsync(CancellationToken cancel)
    {
        var admin = await Customer.AsAdminAsync(cancel);
        var files = new KmsFiles(layout);
        await files.ChooseServerNameAsync(_cluster, admin, cancel); // Creates the server's identity before the approval.
        await Customer.ApproveAsync(() => files.CreateAsync(_cluster, admin, cancel), cancel);
        progress.Done($"the KMS makes its keys in {_cluster.Cluster}");
    }

    private async Task AwaitKmsKeysAsync(CancellationToken cancel)
    {
        var status = await new Readiness(layout, time).StartAsync(cancel);
        bool LacksKeys(string id) => status.Hsms.Any(hsm => hsm.Hsm == id && hsm.Report.Module.LacksKmsKeys);
        foreach (var hsm in Hsms.Where(hsm => LacksKeys(hsm.Hsm)))
        {
            await new KmsKeyArrival(layout, time).WaitAsync(hsm, cancel);
        }
    }
}
