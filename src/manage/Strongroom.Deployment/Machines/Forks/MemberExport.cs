using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Copies the records of a member's database into SQLite, and leaves the database unchanged. A member without a majority serves no reads. So the database
/// is restored as a snapshot, and a temporary etcd serves that.
/// </summary>
internal sealed class MemberExport(Layout layout, MachineList list, TimeProvider time)
{
    private readonly string _data = list.Files.DataFolderOf("reader");

    public static string RequireProgram() =>
        SystemPrograms.Find("etcdutl")
        ?? SystemPrograms.Find("etcdctl")
        ?? throw new RefusalException("The recovery needs etcdutl or etcdctl.", "As root: apt-get install etcd-client");

    /// <summary>Exports the database into <paramref name="folder"/>, whose earlier content is deleted.</summary>
    public async Task<StorePair> RunAsync(string database, string folder, CancellationToken cancel)
    {
        using var heldLock = await Task.Run(() => ExportFolders.Lock(list.Files), cancel);
        var (clients, peers) = ChoosePorts();
        var program = MemberProgram.ForSnapshotReader(list.Files, _data, clients, peers);
        await new LeftProcesses(layout, time).StopAsync(program);
        ExportFolders.Delete(_data);
        ExportFolders.Delete(folder);
        list.Data.RequireRoomForCopy(database);
        ExportFolders.Create(folder);
        try
        {
            await RestoreSnapshotAsync(database, peers, cancel);
            var access = new EtcdAccess([clients.ToString()], list.Files.Certificate, list.Files.Certificate, list.Files.Key);
            var source = StorePair.InEtcd(layout, list.Cluster, access.StoreOf(list.Cluster.Id));
            var copy = StorePair.InFolder(folder);
            await new OwnMember(layout, list, time).RunAloneAsync(program, clients.ToString(), () => source.CopyToAsync(copy, cancel), cancel);
            return copy;
        }
        finally
        {
            ExportFolders.Delete(_data);
        }
    }

    // Finds two free ports at the machine's own address, because its certificate is valid only there.
    private (IPEndPoint Clients, IPEndPoint Peers) ChoosePorts()
    {
        using TcpListener clients = new(IPAddress.Parse(list.Member.Address), 0);
        using TcpListener peers = new(IPAddress.Parse(list.Member.Address), 0);
        clients.Start();
        peers.Start();
        return ((IPEndPoint)clients.LocalEndpoint, (IPEndPoint)peers.LocalEndpoint);
    }

    private async Task RestoreSnapshotAsync(string database, IPEndPoint peers, CancellationToken cancel)
    {
        string[] options =
        [
            "--skip-hash-check",
            $"--data-dir={_data}",
            $"--initial-cluster=default=https://{peers}",
            $"--initial-advertise-peer-urls=https://{peers}",
        ];
        var start = new ProcessStartInfo(RequireProgram(), ["snapshot", "restore", database, .. options]);
        start.Environment.Clear();
        var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, cancel);
        if (exitCode != 0)
        {
            throw new RefusalException(
                $"{database} can't be read: {errors.Trim().Split('\n')[^1]}",
                "Correct that, and repeat the command. Or restore a backup into another --dir."
            );
        }
    }
}
