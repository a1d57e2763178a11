using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

public sealed class KmsGateTests
{
    [Fact]
    public void Open_refuses_the_store_of_the_cluster_itself()
    {
        using var folder = new TemporaryDirectory();
        using var gate = new KmsGate(new Layout(folder.Path), servers: 1);
        var cluster = new DeployedCluster(TestHsm.Cluster, "FIPS", default);

        var refusal = Assert.Throws<RefusalException>(() => gate.Open(cluster, $"etcd:///{cluster.Cluster}?a=b"));

        Assert.Contains("no store of its own", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gate_answers_only_after_it_is_opened_and_follows_the_newest_store()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        Directory.CreateDirectory(Path.GetDirectoryName(machine.Layout.EtcdGateSocket)!);
        using var gate = new KmsGate(machine.Layout, UnixUser.Own);
        using var stop = new CancellationTokenSource();
        var serving = gate.ServeAsync(_ => { }, stop.Token);

        Assert.Empty(await AskAsync(machine.Layout.EtcdGateSocket, []));
        foreach (var name in (string[])["cluster-aaaaaaaaaaa", "cluster-bbbbbbbbbbb"])
        {
            var file = machine.PathOf("missing.pem");
            var path = gate.Open(new(name, "FIPS", default), $"etcd://{TestHsm.RandomLoopback()}:2379/{name}-kms?ca={file}&cert={file}&key={file}");

            // The gate refuses an empty call without connecting to etcd.
            Assert.Contains($"can use only the store {name}-kms", await AskAsync(path, new byte[sizeof(int)]), StringComparison.Ordinal);
        }

        await stop.CancelAsync();
        await serving;

        async Task<string> AskAsync(string path, byte[] frame)
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancel);
            await using var stream = new NetworkStream(socket);
            if (frame.Length > 0)
            {
                await stream.WriteAsync(frame, cancel);
            }

            using var reader = new StreamReader(stream);
            return await reader.ReadToEndAsync(cancel).WaitAsync(Waiting.Limit, cancel);
        }
    }
}
