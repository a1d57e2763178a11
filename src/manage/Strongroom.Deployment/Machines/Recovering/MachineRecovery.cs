using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Machines.Recovering;

/// <summary>
/// The procedure of <c>strongroom machine recover</c>: continues a cluster on one machine after most machines are lost. The records move into a new etcd with
/// a new identity, and the HSM treats them as a restored backup. So the lost machines reach neither the store nor later keys.
/// </summary>
/// <param name="lost">The names of all other machines. A person confirms with them that these machines are off.</param>
public sealed class MachineRecovery(
    Layout layout,
    IReadOnlyCollection<string> lost,
    IHsmCommands commands,
    Func<WireAdminWord[]> askAdmins,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private const string Command = ManagedMember.Recovery;

    // Lost machines that return can begin epochs of their own. Clients that have seen a higher one refuse them.
    private const ulong SkippedEpochs = 100;

    private static readonly TimeSpan ServesWithin = TimeSpan.FromSeconds(30);

    private readonly ClusterControl _clusters = new(layout);
    private readonly NewEtcd _etcd = new(layout, time);

    // What this run has done.
    private bool _hasAccepted;
    private bool _hasBackup;

    /// <summary>Whether to continue although a backup is newer than this machine's copy of the store.</summary>
    public bool IgnoresNewerBackup { get; init; }

    /// <summary>Asks whether to continue although the HSM can't check the admins' passwords first. A sealed HSM can't.</summary>
    public Func<bool> ConfirmUncheckedPasswords { get; init; } = () => true;

    /// <summary>The options that name the admins, for the command that continues.</summary>
    public string[] AdminOptions { get; init; } = [];

    internal Procedure Procedure =>
        new(
            Command,
            [
                Check("check that the other machines are off", RequireOthersOffAsync).Unless(HasBegun),
                Check("check that no backup is newer than this copy", CheckLossAsync).Unless(HasBegun),
                Check("check the admins' passwords", CheckAdminsAsync).Unless(HasBegun),
                Change("stop the HSM, the servers and the member of etcd", PauseAsync, id: "stop").Unless(IsRebuilt),
                Change("copy the records into a new etcd", CopyIntoNewEtcdAsync, id: "copy")
                    .Unless(IsRebuilt)
                    .Reporting(() => "the records are in a new etcd, which trusts only this machine"),
                Change("let the admins accept the records", AcceptStoreAsync, id: "accept").Unless(IsOnlyBackupLeft),
                Change("withdraw the lost KMS servers, and replace their keys", ReplaceKmsKeysAsync, id: "replace-kms-keys").Unless(IsOnlyBackupLeft),
                Change("delete the old etcd", DeleteOldEtcd, id: "delete-etcd").Unless(IsOnlyBackupLeft),
                Ensure("start and unseal the HSM again", RestartAsync, id: "restart").Unless(() => _hasAccepted),
                Ensure("make a backup", BackUpAsync, id: "backup"),
                Ensure("confirm that the HSM serves", RequireServiceAsync, id: "confirm"),
            ]
        )
        {
            Cluster = Machines.Cluster.Cluster,
            OptionsToContinue = [.. lost.SelectMany(name => new[] { "--off", name }), .. AdminOptions],
            KeptOptions = KeptOption.ForNames(HasBegun, "--off"),
            HasBegun = () => Machines.Member.IsRecovering,
        };

    // Require refuses a list with an unfinished transfer, but this command must continue its own.
    private MachineList Machines => MachineList.Find(layout) is { Member.Transfer: Command } begun ? begun : MachineList.Require(layout);

    public async Task RunAsync(CancellationToken cancel)
    {
        // An earlier run may have stopped during its final backup. If machines have joined since, forget that run.
        if (Machines is { Member.IsRecovering: false, Known.Length: > 1 })
        {
            new Journal(layout).End(Command, Machines.Cluster.Cluster);
        }

        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        var list = Machines;
        progress.Done($"{list.Cluster.Cluster} serves on {list.Member.Name}, which is its only machine now");
        progress.Line(
            $"Leave only {list.Member.Address} in the load balancer, and run `strongroom connect FILE --address {list.Member.Address}` on each client. Restart programs that stay connected elsewhere."
        );
        progress.Line(
            _hasBackup
                ? "Erase the lost machines before they start again. Then add new ones:"
                : "Keep the lost machines off, and erase them only after a backup has succeeded. Then add new ones:"
        );
        progress.Command(OwnCommand.In(layout, "machine invite"));
    }

    // A recovery is marked in strongroom.json, not the journal, so that the supervisor starts no HSM during the copy.
    private bool HasBegun() => Machines.Member.IsRecovering || IsOnlyBackupLeft();

    private bool IsRebuilt() => HasBegun() && Machines.Member.Transfer is null;

    // Whether an interrupted run has done everything except its final backup.
    // False if machines have joined since, because this run is then a new recovery.
    private bool IsOnlyBackupLeft() =>
        Machines is { Member.IsRecovering: false, Known.Length: <= 1 } && new Journal(layout).Find(Command, Machines.Cluster.Cluster) is not null;

    private async Task RequireOthersOffAsync(CancellationToken cancel)
    {
        var list = Machines;
        MemberExport.RequireProgram();
        if (HsmAddress.FindBindError(IPAddress.Parse(list.Member.Address), port: 0) is not null)
        {
            throw new RefusalException(
                $"This machine no longer has its address {list.Member.Address}. Nothing was changed.",
                "Give it that address again, and repeat the command. Or restore a backup into another --dir, with --address."
            );
        }

        if (list.Known is [])
        {
            throw new RefusalException(
                $"Cannot check that the other machines are off, because their list {list.Notes.MachinesFile} is missing or damaged. Nothing was changed.",
                "Copy that file from another machine's disk or from a recent copy of this one, and repeat the command. Or restore a backup into another --dir."
            );
        }

        var others = Array.FindAll(list.Known, machine => !list.IsOwn(machine) && machine.Stage != MachineStage.Leaving);
        using var etcd = MemberView.Connect(list.Files);
        var view = await MemberView.ReadAsync(etcd, list.Known, cancel);
        if (view.Voter is not null || others is [])
        {
            throw new RefusalException(
                $"{(others is [] ? "This is the only machine" : "etcd still has a majority")}, so there is nothing to recover.",
                "To give up a machine, use `strongroom machine delete`. If this machine's data is lost, restore a backup."
            );
        }

        foreach (var other in others)
        {
            if (view.Answers.ContainsKey(other.Name) || await MachinePort.FindStateAsync(other, cancel) is not null)
            {
                throw new RefusalException($"{other.Name} still answers.", "Only one machine can continue the cluster. Turn the others off.");
            }
        }

        if (!RecoveryFiles.HasMemberDatabase(list))
        {
            throw new RefusalException($"This machine has no copy of the store: {list.Data.Database} is missing.", "Use another machine, or restore a backup.");
        }

        list.Data.RequireRoomForCopy(list.Data.Database);
        var names = others.Select(other => other.Name).ToArray();
        if (!lost.ToHashSet().SetEquals(names))
        {
            throw new RefusalException(
                $"Machines that are only cut off would continue as a second cluster, and its writes would be lost. Make sure that {string.Join(" and ", names)} can't start again.",
                $"Then confirm that with: {string.Join(' ', names.Select(name => $"--off {name}"))}"
            );
        }
    }

    // Returns this machine's copy of the records. If the store has forked, it returns the export made at the fork,
    // because the other machines' records may since have overwritten the local etcd database.
    private async Task<StorePair> ExportAsync(MachineList list, CancellationToken cancel)
    {
        var copy = ForkReport.FindOpen(list) is { HasHistory: true }
            ? new ForkSides(layout, list, time).OwnSide
            : await new MemberExport(layout, list, time).RunAsync(list.Data.Database, RecoveryFiles.ExportFolder(list), cancel);
        if (!RecoveryFiles.HasClusterRecords(copy))
        {
            throw new RefusalException($"This machine's copy of the store has no records of {list.Cluster.Cluster}.", "Restore a backup into another --dir.");
        }

        return copy;
    }

    private async Task CheckLossAsync(CancellationToken cancel)
    {
        try
        {
            var copy = await ExportAsync(Machines, cancel);
            var position = await copy.ReadPositionAsync(cancel);
            await new RecoveryLoss(layout, Machines, progress).CheckAsync(position, IgnoresNewerBackup, cancel);
        }
        finally
        {
            ExportFolders.Delete(RecoveryFiles.ExportFolder(Machines));
        }
    }

    // etcd has no majority, so the HSM reads the admins from a copy of the store.
    private async Task CheckAdminsAsync(CancellationToken cancel)
    {
        var credentials = askAdmins();
        try
        {
            var copy = await ExportAsync(Machines, cancel);
            var hsm = _clusters.Hsms(Machines.Cluster)[0];
            if (await new AdminPasswordCheck(layout, progress).CheckForAcceptanceAsync(hsm, credentials, copy.Cluster, cancel) is not { } obstacle)
            {
                return;
            }

            progress.Warning(
                $"{obstacle} It checks them only after the step that can't be undone. The cluster then stays down until enough admins give theirs."
            );
            if (!ConfirmUncheckedPasswords())
            {
                throw new RefusalException("Nothing was changed.");
            }
        }
        finally
        {
            ExportFolders.Delete(RecoveryFiles.ExportFolder(Machines));
        }
    }

    private async Task PauseAsync(CancellationToken cancel) =>
        await _etcd.PauseAsync(Machines.Cluster, Machines.Member with { Transfer = Command, IsRecovering = true }, cancel);

    private async Task CopyIntoNewEtcdAsync(CancellationToken cancel)
    {
        var list = Machines;
        var cluster = list.Cluster;

        // An interrupted attempt may have left half an identity.
        list.Files.CreateIdentity(list.Member.Name, IPAddress.Parse(list.Member.Address));
        var copy = await ExportAsync(list, cancel);
        KeepOnlyFirstHsm(cluster);
        await _etcd.FillAsync(cluster, location => copy.CopyToAsync(StorePair.InEtcd(layout, cluster, location), cancel), cancel);
        ExportFolders.Delete(RecoveryFiles.ExportFolder(list));
        if (ForkReport.FindOpen(list) is not null)
        {
            list.Data.SetAside(time.GetUtcNow());
        }
    }

    // As after a restore, only one HSM continues.
    private void KeepOnlyFirstHsm(DeployedCluster cluster)
    {
        var hsms = _clusters.Hsms(cluster);
        RecoveryFiles.MarkHsm(layout, hsms[0]);
        DeploymentFile.Change(layout, deployment => deployment with { Hsms = [.. deployment.Hsms.Except(hsms[1..])] });
        foreach (var other in hsms[1..])
        {
            progress.Warning($"{other.Hsm} is not a part of the recovered cluster. Delete {layout.Hsm(other.Id)} afterwards, and use `strongroom hsm create`.");
        }
    }

    // Reads the store directly, because the HSM reports no epoch for a store that it treats as a backup.
    private async Task<ulong> ReadEpochAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        try
        {
            var stores = StorePair.InEtcd(layout, cluster, new MachineList(layout, cluster).StoreLocationWith([]));
            return (await stores.ReadPositionAsync(cancel)).Epoch;
        }
        catch (StoreException failed)
        {
            throw new RefusalException(failed.Message, "Correct that, and repeat the command.", failed);
        }
    }

    private async Task AcceptStoreAsync(CancellationToken cancel)
    {
        var cluster = Machines.Cluster;
        var hsm = _clusters.Hsms(cluster)[0];
        await StartHsmAsync(hsm, cancel);
        await using (var control = new ControlClient(_clusters.ControlSocket(hsm)))
        {
            var storeEpoch = await ReadEpochAsync(cluster, cancel);
            await control.SkipEpochsAsync(storeEpoch + SkippedEpochs, cancel);
        }

        await new StoreAcceptance(layout, cluster, askAdmins, progress, time).RunAsync(cancel);
        ClientFiles.FollowHsms(layout, cluster);
        _hasAccepted = true;
    }

    private Task ReplaceKmsKeysAsync(CancellationToken cancel)
    {
        var former = Machines.ReadFormer();

        // A finished removal has printed these steps already.
        foreach (var stolen in former.Where(machine => machine is { IsStolen: true, Store: not Machine.RemovedStore }))
        {
            progress.Warning(
                $"{stolen.Name} is marked as stolen. Follow these steps after the recovery. {MachineRemoval.EndLoginsStep} {MachineRemoval.TheftSteps}"
            );
        }

        return new KmsKeyChange(layout, Machines.Cluster, progress, time).RunAsync(former.Select(machine => machine.KmsServer), askAdmins(), cancel);
    }

    private void DeleteOldEtcd()
    {
        Machines.Files.DeleteData(except: Machines.Member.Store);
        new ForkSides(layout, Machines, time).DeleteReportAndExport();
        Machines.ChangeMember(member => member with { IsRecovering = false });
    }

    // For a repeated run, when admins have already accepted the store. StoreAcceptance then only waits until the HSM
    // and the KMS serve.
    private async Task RestartAsync(CancellationToken cancel)
    {
        var cluster = Machines.Cluster;
        await StartHsmAsync(_clusters.Hsms(cluster)[0], cancel);
        await new StoreAcceptance(layout, cluster, askAdmins, progress, time).RunAsync(cancel);
    }

    private Task<HsmRunState> StartHsmAsync(HsmRecord hsm, CancellationToken cancel) =>
        new HsmProvisioner(layout, commands, progress, time).StartAsync(hsm, "and repeat this command", cancel, unsealsFromPipe: true);

    private async Task BackUpAsync(CancellationToken cancel) =>
        _hasBackup = await new ManualBackups(layout).TryStoreAsync(Machines.Cluster, progress, time, cancel);

    private async Task RequireServiceAsync(CancellationToken cancel)
    {
        if (!await new PollTimer(ServesWithin, time).WaitUntilAsync(IsServingAsync, cancel))
        {
            throw new RefusalException(
                "The records are recovered, but the HSM does not serve. Repeat the command. To see the cause, run:",
                OwnCommand.In(layout, "status")
            );
        }

        async Task<bool> IsServingAsync()
        {
            var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
            return Array.Exists(status.Hsms, hsm => hsm.Cluster == Machines.Cluster.Cluster && hsm.IsServing);
        }
    }
}
