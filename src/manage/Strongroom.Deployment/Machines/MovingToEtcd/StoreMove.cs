using System.Net;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Files;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Deployment.Machines.MovingToEtcd;

/// <summary>Moves the records of a cluster and of its KMS from SQLite to etcd, so that other machines can join. An interrupted move can be repeated.</summary>
public sealed class StoreMove(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    public const string Command = "store move";

    private readonly ClusterControl _clusters = new(layout);
    private readonly NewEtcd _etcd = new(layout, time);
    private readonly KmsFiles _kms = new(layout);

    /// <param name="name">The name of this machine.</param>
    public async Task RunAsync(string? clusterId, string name, CancellationToken cancel)
    {
        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var cluster = _clusters.Find(clusterId);
        var (file, hasKms) = (layout.Store(cluster.Id), _kms.Read()?.Cluster == cluster.Cluster);
        if (cluster.Member is null or { Transfer: Command })
        {
            cluster = await _etcd.PauseAsync(cluster, cluster.Member ?? await PrepareAsync(cluster, name, file, cancel), cancel);
            cluster = await progress.StepAsync(
                time,
                "copying the records",
                () => _etcd.FillAsync(cluster, CopyAsync, cancel),
                _ => $"the records of {cluster.Cluster} are in etcd"
            );
        }

        MachineList.Require(layout);
        var provisioner = new HsmProvisioner(layout, commands, progress, time);
        foreach (var hsm in _clusters.Hsms(cluster))
        {
            await provisioner.StartAsync(hsm, OwnCommand.In(layout, Command), cancel, unsealsFromPipe: true);
        }

        if (await new Readiness(layout, time).StartAsync(cancel) is not { IsServing: true, ServersServe: true })
        {
            throw new RefusalException(
                "The records are moved, but not everything serves yet. Repeat the command when this shows that it does:",
                OwnCommand.In(layout, "status")
            );
        }

        // These copies would keep deleted keys.
        foreach (var old in hasKms ? [file, _kms.Store] : new[] { file })
        {
            Array.ForEach(Directory.GetFiles(Path.GetDirectoryName(old)!, Path.GetFileName(old) + "*"), File.Delete);
        }

        WarnOfLocalEndpoint(cluster.Member!.Address);
        progress.Done($"{cluster.Cluster} serves from etcd. To add machines:");
        progress.Command(OwnCommand.In(layout, "machine invite"));

        async Task CopyAsync(string location)
        {
            await NewEtcd.CopyAsync(File.Exists(file) ? file : throw new RefusalException($"There is no file {file}."), location, cancel);
            if (hasKms)
            {
                await NewEtcd.CopyAsync(_kms.Store, new ClusterStore(layout, cluster).OfKms(location), cancel);
                _kms.SetShared(true);
            }
        }
    }

    /// <summary>Returns the commands that take the endpoint off loopback. Empty if it is not there.</summary>
    internal static string[] ToMoveEndpoint(Layout layout, string address)
    {
        var files = new EndpointFiles(layout);
        if (files.Read() is not { } endpoint || !IPAddress.IsLoopback(endpoint.Listens.Address))
        {
            return [];
        }

        string[] options = ["--port", $"{endpoint.Port}", "--region", endpoint.Region, .. endpoint.AllNames.SelectMany(name => new[] { "--name", name })];
        return
        [
            $"rm {ShellWord.Quote(Path.Combine(files.Folder, "endpoint.json"))}",
            OwnCommand.In(layout, "endpoint create", ["--address", address, .. options]),
        ];
    }

    private void WarnOfLocalEndpoint(string address)
    {
        var files = new EndpointFiles(layout);
        if (ToMoveEndpoint(layout, address) is [_, ..] commands)
        {
            progress.Warning(
                $"A load balancer can't reach {files.Read()!.Url}. To move the endpoint with its users and keys, run this, and update the bundles:"
            );
            Array.ForEach(commands, progress.Command);
            if (File.Exists(files.InstalledAuthority))
            {
                progress.Warning("That replaces your own certificate. Install one for the new address with `strongroom endpoint install-certificate`.");
            }
        }
    }

    private async Task<ManagedMember> PrepareAsync(DeployedCluster cluster, string name, string file, CancellationToken cancel)
    {
        if (new ClusterStore(layout, cluster).IsEtcd || !File.Exists(file))
        {
            throw new RefusalException($"The records of {cluster.Cluster} are not in {file}, so there is nothing to move.");
        }

        var address = IPAddress.Parse(_clusters.Hsms(cluster).OrderBy(hsm => IPAddress.IsLoopback(IPAddress.Parse(hsm.Address))).First().Address);
        await _etcd.CheckAsync(name, address, cancel);
        if (IPAddress.IsLoopback(address))
        {
            throw new RefusalException(
                $"Only this machine reaches {address}, and a member of etcd can't change its address.",
                "First give the HSM an address that other machines reach, with `strongroom hsm set-address`."
            );
        }

        await new ManualBackups(layout).MakeAsync(cluster, new BackupOptions(), progress, time, cancel);
        progress.Note("The HSMs and the servers stop now. They serve again when the records are copied, and the HSMs are unsealed.");
        return new(name, address.ToString(), ResourceName.Draw()) { Transfer = Command };
    }
}
