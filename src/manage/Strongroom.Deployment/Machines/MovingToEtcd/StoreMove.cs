using System.Net;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Machines.MovingToEtcd;

/// <summary>The procedure of <c>strongroom store move</c>: moves the records of a cluster and of its KMS from SQLite to etcd, so that other machines can join.</summary>
/// <param name="name">The name of this machine.</param>
public sealed class StoreMove(Layout layout, string? clusterId, string name, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    public const string Command = "store move";

    private readonly ClusterControl _clusters = new(layout);
    private readonly NewEtcd _etcd = new(layout, time);
    private readonly KmsFiles _kms = new(layout);

    internal Procedure Procedure =>
        new(
            Command,
            [
                Check("check the store, the address and the ports", CheckAsync).Unless(HasBegun),
                Ensure("make a backup", cancel => new ManualBackups(layout).MakeAsync(Cluster, new BackupOptions(), progress, time, cancel)).Unless(HasBegun),
                Change("stop the HSMs and the servers", PauseAsync, id: "stop").Unless(IsCopied),
                Change("copy the records into etcd", CopyAsync, id: "copy").Unless(IsCopied).Reporting(() => $"the records of {Cluster.Cluster} are in etcd"),
                Change("take the endpoint off loopback", MoveEndpoint, id: "move-endpoint")
                    .Unless(() => CommandsToMoveEndpoint(layout, Cluster.Member!.Address) is []),
                Ensure("start and unseal the HSMs", StartAsync, id: "start"),
                Change("delete the SQLite files", DeleteOldFiles, id: "delete-sqlite"),
            ]
        )
        {
            Cluster = Cluster.Cluster,
            OptionsToContinue = ["--cluster", Cluster.Cluster],
        };

    private DeployedCluster Cluster => _clusters.Find(clusterId);

    private string Database => layout.Store(Cluster.Id);

    private bool HasDatabase => new ClusterFolder(layout, Cluster.Id).HasDatabase;

    private bool HasKms => _kms.Read()?.Cluster == Cluster.Cluster;

    // The address of the cluster's first HSM that is not on loopback, or else of its first HSM.
    private IPAddress Address => _clusters.Hsms(Cluster).Select(hsm => IPAddress.Parse(hsm.Address)).OrderBy(IPAddress.IsLoopback).First();

    public async Task RunAsync(CancellationToken cancel)
    {
        Machine.CheckName(name);
        const string Remedy = "For another name, finish the move, and restore a backup into an empty --dir.";
        new EarlierChoices(layout, Cluster, hsm: null).RefuseConflicts([("--machine", name)], Remedy);
        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        progress.Done($"{Cluster.Cluster} serves from etcd. To add machines:");
        progress.Command(OwnCommand.In(layout, "machine invite"));
    }

    /// <summary>Returns the commands that take the endpoint off loopback. Empty if it is not there.</summary>
    internal static string[] CommandsToMoveEndpoint(Layout layout, string address)
    {
        var files = new EndpointFiles(layout);
        if (files.Read() is not { } endpoint || !IPAddress.IsLoopback(endpoint.Listens.Address))
        {
            return [];
        }

        string[] options = ["--port", $"{endpoint.Port}", "--region", endpoint.Region, .. endpoint.AllNames.SelectMany(name => new[] { "--host-name", name })];
        var remove = $"rm {ShellWord.Quote(Path.Combine(files.Folder, "endpoint.json"))}";
        return [remove, OwnCommand.In(layout, "endpoint enable", ["--address", address, .. options])];
    }

    // A move is marked in strongroom.json, not the journal, so that the supervisor starts no HSM during the copy.
    private bool HasBegun() => Cluster.Member is not null;

    private bool IsCopied() => Cluster.Member is { Transfer: not Command };

    private async Task CheckAsync(CancellationToken cancel)
    {
        if (new ClusterStore(layout, Cluster).IsEtcd || !HasDatabase)
        {
            throw new RefusalException($"The records of {Cluster.Cluster} are not in {Database}, so there is nothing to move.");
        }

        await _etcd.CheckPreconditionsAsync(name, Address, cancel);
        if (IPAddress.IsLoopback(Address))
        {
            throw new RefusalException(
                $"Only this machine reaches {Address}, so no other machine could join its etcd.",
                "First give the HSM an address that other machines reach, with `strongroom hsm set-address`."
            );
        }
    }

    private async Task PauseAsync(CancellationToken cancel)
    {
        progress.Note("The HSMs and the servers stop now. They serve again when the records are copied, and the HSMs are unsealed.");
        var member = Cluster.Member ?? new(name, Address.ToString(), ResourceName.Generate()) { Transfer = Command };
        await _etcd.PauseAsync(Cluster, member, cancel);
    }

    private async Task CopyAsync(CancellationToken cancel)
    {
        if (!HasDatabase)
        {
            throw new RefusalException($"There is no file {Database}.");
        }

        await _etcd.FillAsync(Cluster, CopyToAsync, cancel);

        async Task CopyToAsync(string location)
        {
            await NewEtcd.CopyAsync(Database, location, cancel);
            if (HasKms)
            {
                await NewEtcd.CopyAsync(_kms.Store, new ClusterStore(layout, Cluster).ToKmsLocation(location), cancel);
                _kms.SetShared(isShared: true);
            }
        }
    }

    private void MoveEndpoint()
    {
        var files = new EndpointFiles(layout);
        var address = IPAddress.Parse(Cluster.Member!.Address);
        var endpoint = files.Read()!;
        var hasOwnCertificate = new EndpointCertificateFiles(files).AreOperatorsOwn;
        if (!endpoint.PlainHttp && !hasOwnCertificate && HsmAddress.FindBindError(address, endpoint.Port) is null)
        {
            var moved = new EndpointSetup(layout, time).Move(address);
            progress.Done($"the endpoint has moved to {moved.Url}, so that a load balancer can reach it");
            progress.Line($"Its users, keys and CA stay. Restart this machine's clients with {layout.EnvironmentFile}, and update the bundles.");
            return;
        }

        progress.Warning($"A load balancer can't reach {endpoint.Url}. To move the endpoint with its users and keys, run this, and update the bundles:");
        Array.ForEach(CommandsToMoveEndpoint(layout, Cluster.Member.Address), progress.Command);
        if (hasOwnCertificate)
        {
            progress.Warning("That replaces your own certificate. Install one for the new address with `strongroom endpoint certificate install`.");
        }
    }

    private async Task StartAsync(CancellationToken cancel)
    {
        MachineList.Require(layout); // Throws if the copy has not finished.
        foreach (var hsm in _clusters.Hsms(Cluster))
        {
            await new HsmProvisioner(layout, commands, progress, time).StartAsync(hsm, OwnCommand.In(layout, Command), cancel, unsealsFromPipe: true);
        }

        if (await new Readiness(layout, time).StartAsync(cancel) is not { IsServing: true, ServersServe: true })
        {
            throw new RefusalException(
                "The records are moved, but not everything serves yet. Repeat the command when this shows that it does:",
                OwnCommand.In(layout, "status")
            );
        }
    }

    // Keys that are deleted later must not survive in these files.
    private void DeleteOldFiles()
    {
        if (!new ClusterStore(layout, Cluster).IsEtcd)
        {
            throw new RefusalException(
                $"The HSMs still use {Database}, so it was not deleted.",
                "Make a backup, and restore it into another --dir with --store etcd."
            );
        }

        string[] databases = HasKms ? [Database, _kms.Store] : [Database];
        Array.ForEach(databases, ClusterFolder.DeleteDatabase);
    }
}
