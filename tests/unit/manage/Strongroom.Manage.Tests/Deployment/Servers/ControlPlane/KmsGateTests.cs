using System.Net.Sockets;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd.Pods;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

public sealed class KmsGateTests
{
    // The fields of etcd's RequestOp.
    private const int Put = 2;
    private const int Delete = 3;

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
    }

    [Fact]
    public async Task Callers_beyond_the_limit_of_connections_wait_for_their_turn()
    {
        using var machine = new MachineFolder();
        Directory.CreateDirectory(Path.GetDirectoryName(machine.Layout.EtcdGateSocket)!);
        using var gate = new KmsGate(machine.Layout, UnixUser.Own);
        using var stop = new CancellationTokenSource();
        var serving = gate.ServeAsync(_ => { }, stop.Token);
        var (file, store) = (machine.PathOf("missing.pem"), $"{TestHsm.Cluster}-kms");
        var path = gate.Open(new(TestHsm.Cluster, "FIPS", default), $"etcd://{TestHsm.RandomLoopback()}:2379/{store}?ca={file}&cert={file}&key={file}");

        Task<string> asking;
        using (await IdleCallers.ConnectAsync(path, TestContext.Current.CancellationToken))
        {
            // The gate refuses an empty call without connecting to etcd.
            asking = AskAsync(path, new byte[sizeof(int)]);
        }

        Assert.Contains($"can use only the store {store}", await asking, StringComparison.Ordinal);
        await stop.CancelAsync();
        await serving;
    }

    [Theory]
    [InlineData(true, 1, Put, true)]
    [InlineData(true, 0, Put, false)]
    [InlineData(true, 1, Delete, false)]
    [InlineData(false, 1, Put, false)]
    public async Task Quota_refuses_only_new_records_in_the_own_etcd(bool isOwn, int excess, int action, bool isRefused)
    {
        using var machine = new MachineFolder();
        var address = HsmAddress.Choose(new HashSet<string>(), 2379);
        machine.AddMember($"{address}");
        var files = machine.List.Files;
        using var identity = files.LoadIdentity();
        var usedBytes = MemberProgram.KmsQuotaBytes + excess;
        await using var etcd = new ScriptedVoter(address, identity) { UsedBytes = usedBytes };
        await etcd.StartAsync();
        Directory.CreateDirectory(Path.GetDirectoryName(machine.Layout.EtcdGateSocket)!);
        using var gate = new KmsGate(machine.Layout, UnixUser.Own);
        using var stop = new CancellationTokenSource();
        var serving = gate.ServeAsync(_ => { }, stop.Token);
        var store = $"{MachineFolder.ClusterName}-kms";
        var location = $"etcd://{address}:2379/{store}?ca={files.Trusted}&cert={files.Certificate}&key={files.Key}";
        var path = gate.Open(isOwn ? machine.Cluster : machine.Cluster with { Member = null }, location);

        var answer = await AskAsync(path, EncodeTransaction($"{address}:2379", action, $"{store}/a"));
        await stop.CancelAsync();
        await serving;

        Assert.Equal(isRefused, answer.Contains("reserved for the HSMs", StringComparison.Ordinal));
        Assert.Equal(isRefused, etcd.Changes.IsEmpty);
    }

    // The frame of a GateCall with one operation. Its classes are internal, and all lengths fit into seven bits.
    private static byte[] EncodeTransaction(string member, int action, string key)
    {
        var operation = Field(action, Field(1, Encoding.ASCII.GetBytes(key)));
        byte[] call = [.. Field(1, Encoding.ASCII.GetBytes(member)), .. Field(3, Field(2, operation))];
        return [0, 0, 0, (byte)call.Length, .. call];

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];
    }

    private static async Task<string> AskAsync(string path, byte[] frame)
    {
        var cancel = TestContext.Current.CancellationToken;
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
