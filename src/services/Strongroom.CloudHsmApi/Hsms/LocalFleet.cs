using System.Collections.Concurrent;
using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>The HSMs of this machine, which DIR's supervisor runs. Their root of trust is an external key or a file, because nobody can type a passphrase.</summary>
internal sealed class LocalFleet(Layout layout, TimeProvider time) : IHsmFleet
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly PoolHosts _pool = new(layout, time);
    private readonly RemoteFleet _remote = new(layout, time);
    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmProvisioner _provisioner = new(layout, new UnattendedHsmCommands(), ProgressReport.Ignored, time) { IsInServer = true };
    private readonly HsmMembership _membership = new(layout, time);

    // The certificates that were last read, by cluster.
    private readonly ConcurrentDictionary<string, GetCertificatesReply> _certificates = new(StringComparer.Ordinal);

    public DeploymentRecord Read() => DeploymentFile.Read(layout);

    public async Task<ClusterSnapshot> DescribeAsync(string cluster, CancellationToken cancel)
    {
        var local = await Task.WhenAll(LocalHsmsOf(cluster).Select(hsm => DescribeAsync(hsm, cancel)));
        return new ClusterSnapshot([.. local, .. await _remote.DescribeAsync(cluster, cancel)]);
    }

    public async Task<GetCertificatesReply?> ReadCertificatesAsync(string cluster, ClusterSnapshot snapshot, CancellationToken cancel)
    {
        var source = snapshot.Hsms.FirstOrDefault(hsm => hsm is { IsForeign: false, State: HsmState.Uninitialized or HsmState.Initialized or HsmState.Active });
        if (source is not null)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(AnswerWithin);
            try
            {
                await using var control = OpenControlClient(source.Hsm);
                return _certificates[cluster] = await control.GetCertificatesAsync(deadline.Token);
            }
            // An HSM does not answer while it writes a backup. In that case, return the cached certificates.
            catch (Exception busy)
                when (busy is HsmUnreachableException or HsmRefusedException || (busy is OperationCanceledException && !cancel.IsCancellationRequested)) { }
        }

        return snapshot.Hsms.Length > 0 && _certificates.TryGetValue(cluster, out var last) ? last : null;
    }

    public async Task CheckNewAsync(ClusterEntry cluster, string zone, IPAddress? address, CancellationToken cancel)
    {
        var hsms = LocalHsmsOf(cluster.Cluster);
        if (hsms.FirstOrDefault(hsm => hsm.RootOfTrust != RootsOfTrust.InFile && !RootsOfTrust.IsExternal(hsm.RootOfTrust)) is { } other)
        {
            throw new RefusalException(
                $"{other.Hsm} has the root of trust {other.RootOfTrust}, whose secrets the API can't ask for. Add HSMs to this cluster with the command: strongroom hsm create."
            );
        }

        if (hsms is [] && cluster.SourceBackup is null)
        {
            DevelopmentClusters.RefuseBesideProduction(layout, FindWithExternalKey(cluster)?.RootOfTrust ?? RootsOfTrust.InFile);
        }

        // Returns the machine that would run the new HSM, or null for this machine. The HSM has no id yet.
        PoolHost? OtherHost() => IsInEtcd(cluster) ? _pool.Choose(hsm: "", cluster.Cluster, zone) : null;
        if (hsms.Any(hsm => RootsOfTrust.IsExternal(hsm.RootOfTrust)) && OtherHost() is { } pooled)
        {
            throw new RefusalException(
                $"The HSMs of {cluster.Cluster} have an external key, which the API can't set up on {pooled.Address}. Use the command strongroom hsm enroll there."
            );
        }

        var roots = new CeremonyRoots(FindCeremonyFolder(hsms));
        if (!roots.Exist && Read().Hsms.Length > 0)
        {
            throw new RefusalException(
                "The identity CAs that certify HSMs are not on this machine. Create the HSM with the command strongroom, option --ceremony."
            );
        }

        if (roots.AreEncrypted)
        {
            throw new RefusalException(
                "The identity CAs that certify HSMs need a passphrase, which the API can't ask for. Create the HSM with the command strongroom."
            );
        }

        if (address is not null && OtherHost() is { } host)
        {
            throw new RefusalException($"Zone {zone} has its HSM on {host.Address}; leave IpAddress out.");
        }

        if (address is not null)
        {
            HsmAddress.Check(address, Read().Hsms.Select(hsm => hsm.Address).ToHashSet());
        }

        if (hsms.Length > 0)
        {
            await RequireAutoJoinAsync(cluster, "strongroom hsm create --as admin", cancel);
        }
    }

    public Task CheckRemovalAsync(ClusterEntry cluster, string hsm, bool isLast, CancellationToken cancel)
    {
        bool IsLocal() => LocalHsmsOf(cluster.Cluster).Any(local => local.Hsm == hsm);
        if (IsInEtcd(cluster) && !IsLocal() && _pool.HostOf(hsm) is null)
        {
            throw new RefusalException($"{hsm} was created on another machine, not by this API. Remove it with the command strongroom hsm delete {hsm}.");
        }

        if (IsInEtcd(cluster) && LocalHsmsOf(cluster.Cluster) is [var only] && only.Hsm == hsm)
        {
            // Removing the last HSM on this machine would delete the cluster, but HSMs on other machines use it.
            throw new RefusalException(
                $"{hsm} is the only HSM that {cluster.Cluster} has on this machine, and its records are in etcd, where HSMs of other machines can use them. Manage it with the command strongroom hsm.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        if (isLast && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster)
        {
            throw new RefusalException(
                $"The KMS makes its keys in {cluster.Cluster}: without it, nothing that is encrypted under a KMS key can be read. To delete it anyway, use the command strongroom cluster delete.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        return isLast ? Task.CompletedTask : RequireAutoJoinAsync(cluster, "strongroom hsm delete", cancel);
    }

    public async Task<string> CreateClusterAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);

        // Anything that already exists is from an interrupted creation. Nobody has received its activation code, so nobody has used the cluster.
        await RemoveUnderLockAsync(cluster, wanted.Hsm, cancel);
        var unclaimed = new UnclaimedCluster(cluster.DeployedIn(layout), PrepareNewHsm(cluster, wanted));
        var setup = new ClusterSetup(layout, unclaimed, _provisioner, ProgressReport.Ignored, time);
        await setup.RunAsync(cancel);

        // In a production cluster, only admins can let HSMs join without their approval.
        if (LocalHsmsOf(cluster.Cluster) is [{ RootOfTrust: RootsOfTrust.InFile }])
        {
            await using var control = OpenControlClient(wanted.Hsm);
            await control.LetHsmsJoinAsync(cancel);
        }

        return setup.Created!.ActivationCode;
    }

    public async Task RestoreAsync(ClusterEntry cluster, HsmTask wanted, BackupEntry backup, CancellationToken cancel)
    {
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);
        var isAlreadyRestored = LocalHsmsOf(cluster.Cluster) is [var hsm] && await _provisioner.StartAsync(hsm, again: "", cancel) != HsmRunState.Blank;
        if (!isAlreadyRestored)
        {
            await new LocalBackupFiles(layout).UseFileAsync(backup, file => RestoreAsync(cluster, wanted, file, cancel), cancel);
        }

        var deployed = cluster.DeployedIn(layout);
        var certificates = await _clusters.GetCertificatesAsync(deployed, cancel);
        _clusters.SaveTrustAnchor(deployed, certificates.TrustAnchor);
    }

    public async Task JoinAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);
        if (IsInEtcd(cluster) && _pool.Choose(wanted.Hsm, cluster.Cluster, wanted.Zone) is { } host)
        {
            var members = new ClusterStore(layout, cluster.DeployedIn(layout)).EtcdMembers;
            await _pool.JoinAsync(host, cluster.DeployedIn(layout), wanted.Hsm, members, FindCeremonyFolder(LocalHsmsOf(cluster.Cluster)), cancel);
            return;
        }

        var hsm = LocalHsmsOf(cluster.Cluster).FirstOrDefault(other => other.Hsm == wanted.Hsm) ?? await CreateAsync(cluster, wanted, cancel);
        if (await _provisioner.StartAsync(hsm, again: "", cancel) == HsmRunState.Blank)
        {
            await _provisioner.JoinAsync(cluster.DeployedIn(layout), hsm, FindCeremonyFolder([hsm]), default, [], cancel);
        }
        else
        {
            await new KmsKeyArrival(layout, time).WaitAsync(hsm, cancel); // It joined in an interrupted run.
        }
    }

    public async Task InitializeAsync(ClusterEntry cluster, string signedCert, string trustAnchor, CancellationToken cancel)
    {
        await _clusters.InitializeAsync(cluster.DeployedIn(layout), signedCert, trustAnchor, cancel);
        await ClientFiles.WriteMissingAsync(layout, cluster.DeployedIn(layout), cancel);
    }

    public async Task RemoveAsync(ClusterEntry cluster, string hsm, bool mayBeLast, CancellationToken cancel)
    {
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);
        if (cluster.Stage != ClusterStage.New && LocalHsmsOf(cluster.Cluster) is [var last] && last.Hsm == hsm)
        {
            // Since this deletion was requested, another HSM may have been removed, or a KMS may have been set up in this cluster.
            await CheckRemovalAsync(cluster, hsm, isLast: true, cancel);
            if (!mayBeLast)
            {
                throw new RefusalException(
                    $"{hsm} is now the last HSM of {cluster.Cluster}, and was not deleted. To delete it anyway, call DeleteHsm again.",
                    Problem.LastHsm,
                    cluster.Cluster
                );
            }
        }

        await RemoveUnderLockAsync(cluster, hsm, cancel);
    }

    public async Task DeleteAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);
        if (LocalHsmsOf(cluster.Cluster) is [var hsm, ..])
        {
            throw new RefusalException(
                $"{cluster.Cluster} was not deleted, because it got the HSM {hsm.Hsm} after its deletion was requested.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        await new ClusterDeletion(layout, time).RunAsync(cluster.DeployedIn(layout), cancel);
    }

    // Removes an HSM, or what is left of it. Removing the cluster's last local HSM also deletes the cluster.
    private async Task RemoveUnderLockAsync(ClusterEntry cluster, string hsm, CancellationToken cancel)
    {
        if (_pool.HostOf(hsm) is { } host)
        {
            await _remote.RemoveAsync(host, cluster.DeployedIn(layout), hsm, cancel);
            return;
        }

        var hsms = LocalHsmsOf(cluster.Cluster);
        var leaving = hsms.FirstOrDefault(other => other.Hsm == hsm);
        if (hsms.All(other => other.Hsm == hsm)) // Also true if the cluster has no HSM here any more.
        {
            await EraseAsync(hsm, cancel);
            await _membership.ForgetAsync(cluster.DeployedIn(layout), hsm, cancel);
            await new ClusterDeletion(layout, time).RunAsync(cluster.DeployedIn(layout), cancel);
        }
        else if (leaving is null)
        {
            await _membership.ForgetAsync(cluster.DeployedIn(layout), hsm, cancel); // after an interrupted removal, only its files are left
        }
        else
        {
            await _membership.RemoveAsync(cluster.DeployedIn(layout), leaving, [], cancel);
        }
    }

    private bool IsInEtcd(ClusterEntry cluster) => new ClusterStore(layout, cluster.DeployedIn(layout)).IsEtcd;

    private HsmRecord[] LocalHsmsOf(string cluster) => [.. Read().Hsms.Where(hsm => hsm.Cluster == cluster)];

    private string FindCeremonyFolder(HsmRecord[] hsms) => hsms.Select(hsm => hsm.Ceremony).FirstOrDefault(folder => folder is not null) ?? layout.Ceremony;

    private ControlClient OpenControlClient(string hsm) => new(layout.ControlSocket(HsmId.Parse(hsm)));

    private async Task<HsmSnapshot> DescribeAsync(HsmRecord hsm, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            var described = await _clusters.DescribeHsmAsync(hsm, deadline.Token);
            return new HsmSnapshot(hsm.Hsm, hsm.Zone, hsm.Address, (HsmState)described.State, described.Cause)
            {
                HasRootInFile = hsm.RootOfTrust == RootsOfTrust.InFile,
            };
        }
        catch (Exception silent) when (silent is HsmUnreachableException || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return new HsmSnapshot(hsm.Hsm, hsm.Zone, hsm.Address, State: null, "The HSM does not answer.");
        }
    }

    // The API can add or remove HSMs only with auto-join on, because it has no admin's password to approve that.
    private async Task RequireAutoJoinAsync(ClusterEntry cluster, string command, CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(cluster.DeployedIn(layout), cancel);
        var settings = await client.ListSettingsAsync(cancel);
        if (!settings.Any(setting => setting is { Name: "auto-join", Value: "on" }))
        {
            throw new RefusalException(
                $"The setting auto-join of {cluster.Cluster} is off, so an admin must approve changes of its HSMs. Use the command {command}, or switch the setting on: cloudhsm-cli cluster setting set --auto-join on."
            );
        }
    }

    private async Task EraseAsync(string hsm, CancellationToken cancel)
    {
        try
        {
            await using var control = OpenControlClient(hsm);
            await control.EraseAsync(hsm, cancel);
        }
        catch (Exception gone) when (gone is HsmUnreachableException or HsmRefusedException)
        {
            // Not an error. The caller next deletes the HSM's files, which contain its keys.
        }
    }

    private async Task<HsmRecord> RestoreAsync(ClusterEntry cluster, HsmTask wanted, string file, CancellationToken cancel)
    {
        var backup = BackupFile.Read(file);
        var usesExternalKey = backup.RootOfTrust == RootsOfTrust.Shares && FindWithExternalKey(cluster) is not null;
        if (backup.RootOfTrust != RootsOfTrust.InFile && !usesExternalKey)
        {
            throw new RefusalException(
                $"The API can't ask for the {backup.RootOfTrust} of the backup. Delete this HSM and its cluster, and use the command strongroom restore."
            );
        }

        // A blank HSM has no keys. So if an interrupted restore has left a store, nothing can open that store any more.
        var hsm = await CreateFirstAsync(cluster, wanted, cancel);

        // A caller of the API must not choose where this deployment's backups and logs go.
        new SharedSettings(layout).PrepareRestore(cluster.Cluster, isTrial: true);

        // The backup's KMS is not started until an administrator decides so. Its accounts would replace those of
        // the API's callers.
        var loading = new BackupLoading(layout, cluster.DeployedIn(layout), new UnattendedHsmCommands());
        try
        {
            var options = RestoreOptions.ForTrial(usesExternalKey ? null : new RootKeyCopies(layout).FileOf(backup.Hsm));
            await loading.RunAsync(layout.Hsm(hsm.Id), file, options, cancel);
            return hsm;
        }
        catch (RefusalException refused) when (usesExternalKey)
        {
            throw new RefusalException(
                $"{refused.Message}. The API can't ask for shares. Delete this HSM and its cluster, and use the command strongroom restore.",
                inner: refused
            );
        }
    }

    // Finds an HSM with an external key. A new HSM gets the same key and recovery shares.
    // If the cluster has no HSM here yet, the HSMs of the other clusters are searched.
    private HsmRecord? FindWithExternalKey(ClusterEntry cluster)
    {
        var ofCluster = LocalHsmsOf(cluster.Cluster);
        var candidates = ofCluster is [] ? Read().Hsms : ofCluster;
        var withExternalKey = candidates.Where(hsm => RootsOfTrust.IsExternal(hsm.RootOfTrust));
        return withExternalKey.MinBy(hsm => RootOfTrustFiles.IsZeroized(layout.Hsm(hsm.Id))); // Zeroized HSMs are last.
    }

    // Removes what an interrupted run has left, and creates an HSM that is running, blank and certified.
    private async Task<HsmRecord> CreateFirstAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        await RemoveUnderLockAsync(cluster, wanted.Hsm, cancel);
        var hsm = await CreateAsync(cluster, wanted, cancel);
        await _provisioner.StartAsync(hsm, again: "", cancel);
        await _provisioner.CertifyAsync(hsm, FindCeremonyFolder([hsm]), passphrase: default, cancel);
        return hsm;
    }

    private Task<HsmRecord> CreateAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel) =>
        _provisioner.CreateAsync(cluster.DeployedIn(layout), PrepareNewHsm(cluster, wanted), cancel);

    private NewHsm PrepareNewHsm(ClusterEntry cluster, HsmTask wanted)
    {
        var id = HsmId.Parse(wanted.Hsm);
        new HsmStateFolders(layout).DeleteUnfinished(id);
        if (Read().Hsms.Length == 0)
        {
            DevelopmentCeremony.CreateMissingRoots(layout, ProgressReport.Ignored, time);
        }

        var address = wanted.Address is null ? null : IPAddress.Parse(wanted.Address);
        var externalKeySource = FindWithExternalKey(cluster);
        return new NewHsm(externalKeySource?.RootOfTrust ?? RootsOfTrust.InFile, wanted.Zone, FindCeremonyFolder(LocalHsmsOf(cluster.Cluster)), address)
        {
            Id = id,
            Like = externalKeySource is null ? null : layout.Hsm(externalKeySource.Id),
        };
    }

    public string NewClusterId() => DevelopmentMode.NewClusterId(layout);
}
