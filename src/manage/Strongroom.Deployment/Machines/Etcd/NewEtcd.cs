using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Store.Sqlite;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>
/// Creates an etcd whose only member is on this machine, with a new identity. strongroom.json names the etcd only when it is complete. So each attempt
/// starts from nothing, and leaves its sources unchanged. The caller must have the deployment's lock.
/// </summary>
public sealed class NewEtcd(Layout layout, TimeProvider time)
{
    /// <summary>Starts etcd for a cluster without HSMs. Creates an empty etcd if the cluster has none.</summary>
    /// <returns>The cluster's entry in strongroom.json, and the store location for its first HSM.</returns>
    public async Task<(DeployedCluster Cluster, string Location)> CreateAsync(DeployedCluster cluster, string name, IPAddress address, CancellationToken cancel)
    {
        if (cluster.Member is null)
        {
            await CheckPreconditionsAsync(name, address, cancel);
            HsmAddress.Check(address, DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).ToHashSet());
            layout.Create();
            cluster = DeploymentFile.Change(layout, cluster, entry => entry with { Member = new(name, address.ToString(), ResourceName.Generate()) });
        }

        if (cluster.Member!.Peers is null)
        {
            cluster = await FillAsync(cluster, fill: _ => Task.CompletedTask, cancel);
        }

        await new SupervisorControl(layout, time).StartAsync(cancel);
        return (cluster, new MachineList(layout, cluster).StoreLocationWith(others: []));
    }

    internal async Task CheckPreconditionsAsync(string name, IPAddress address, CancellationToken cancel)
    {
        Machine.CheckName(name);
        await EtcdVersion.RequireAsync(cancel);
        if (MachineList.Find(layout) is { } other)
        {
            throw new RefusalException($"{layout.Root} already runs a member of etcd for {other.Cluster.Cluster}.", "Choose another --dir.");
        }

        MachinePort.RequireFree(address, MachinePort.AllPorts.Except([HsmAddress.Port]));
    }

    /// <summary>Stops the cluster's HSMs, the servers and the local etcd member.</summary>
    /// <remarks>They stay stopped, even after a reboot, until <see cref="FillAsync"/> has finished.</remarks>
    /// <param name="member">The entry for strongroom.json. Its Transfer must name the unfinished command.</param>
    internal async Task<DeployedCluster> PauseAsync(DeployedCluster cluster, ManagedMember member, CancellationToken cancel)
    {
        cluster = DeploymentFile.Change(layout, cluster, entry => entry with { Member = member });
        var hsms = new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Hsm);
        await new SupervisorControl(layout, time).AwaitRemovedAsync([.. hsms, ServersProgram.Name, MemberProgram.Name], cancel);
        await new LeftProcesses(layout, time).StopAsync(name => name == MemberProgram.Name);
        return cluster;
    }

    /// <summary>Starts a new etcd, calls <paramref name="fill"/> with its location, and moves the HSMs to it.</summary>
    internal async Task<DeployedCluster> FillAsync(DeployedCluster cluster, Func<string, Task> fill, CancellationToken cancel)
    {
        var list = new MachineList(layout, cluster);
        var ownMember = new OwnMember(layout, list, time);
        var nextMember = list.Member with { Store = ResourceName.Generate(), Peers = OwnMember.PeersOf(list.Member), Transfer = null };
        await new LeftProcesses(layout, time).StopAsync(name => name == MemberProgram.Name);
        list.Files.DeleteData(except: list.Member.Store);
        list.Files.CreateIdentity(nextMember.Name, IPAddress.Parse(nextMember.Address));
        await ownMember.RunAloneAsync(nextMember, () => fill(list.StoreLocationWith(others: [])), cancel);
        foreach (var hsm in new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Id))
        {
            HsmSettings.WriteStore(layout, hsm, list.StoreLocationWith(others: []));
            new HsmClusterFiles(layout, hsm).ForgetEtcdMembers();
        }

        return DeploymentFile.Change(layout, cluster, entry => entry with { Member = nextMember });
    }

    /// <summary>Copies a store into a new one, if the source exists. Each is a SQLite file, or is in etcd.</summary>
    internal static async Task CopyAsync(string from, string to, CancellationToken cancel)
    {
        try
        {
            if (await KindOf(from).ExistsAsync(from, cancel))
            {
                await KindOf(to).CreateAsync(to, cancel);
                await using var source = await KindOf(from).OpenAsync(from, cancel);
                await using var target = await KindOf(to).OpenAsync(to, cancel);
                await StoreCopy.ReadAsync(source, page => StoreCopy.WriteAsync(target, AsyncEnumerable.Repeat(page, 1), cancel), cancel);
            }
        }
        catch (StoreException failed)
        {
            throw new RefusalException(
                $"The records were not copied: {failed.Message}",
                "Correct that, and repeat the command. The HSMs stay stopped until then.",
                failed
            );
        }
    }

    internal static IStoreKind KindOf(string location) => new EtcdStoreKind().Handles(location) ? new EtcdStoreKind() : new SqliteStoreKind();
}
