using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.MovingToEtcd;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Machines.MovingToEtcd;

public sealed class StoreMoveTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly ChosenSteps _progress = new();

    public StoreMoveTests() => _machine.AddHsm();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Steps_need_the_database_and_keep_it_while_the_hsms_use_it()
    {
        var move = MoveOf("a").Procedure;
        var database = _machine.Layout.Store(_machine.Cluster.Id);
        Assert.EndsWith("so there is nothing to move.", await move.ReadRefusalAsync("check the store, the address and the ports"));
        Assert.Equal($"There is no file {database}.", await move.ReadRefusalAsync("copy"));

        Directory.CreateDirectory(Path.GetDirectoryName(database)!);
        await File.WriteAllTextAsync(database, "", TestContext.Current.CancellationToken);
        Assert.StartsWith("The HSMs still use", await move.ReadRefusalAsync("delete-sqlite"));
        Assert.True(File.Exists(database));
        var invalid = await MoveOf("A").Procedure.ReadRefusalAsync("check the store, the address and the ports");
        Assert.StartsWith("'A' can't be the name", invalid);

        await File.WriteAllTextAsync(
            Path.Combine(Directory.GetDirectories(_machine.Layout.Hsms).Single(), "hsm.json"),
            """{"store":"etcd://127.0.0.1:2379/cluster"}""",
            TestContext.Current.CancellationToken
        );
        Assert.EndsWith("so there is nothing to move.", await move.ReadRefusalAsync("check the store, the address and the ports"));
    }

    [Fact]
    public async Task Repetition_keeps_the_name_and_skips_what_is_done()
    {
        var first = MoveOf("a").Procedure;
        var beginning = first with { Steps = first.Steps[..4] };
        Assert.EndsWith(", make a backup, stop, copy", await beginning.ListPendingAsync());

        _machine.Save(_machine.Cluster with { Member = new("a", "127.0.0.1", "store") { Transfer = StoreMove.Command } });
        Assert.Equal("stop, copy, start, delete-sqlite", await MoveOf("a").Procedure.ListPendingAsync());
        _machine.ChangeMember(member => member with { Transfer = null });
        Assert.Equal("start, delete-sqlite", await MoveOf("a").Procedure.ListPendingAsync());

        var invalid = await Assert.ThrowsAsync<RefusalException>(() => MoveOf("A").RunAsync(TestContext.Current.CancellationToken));
        var other = await Assert.ThrowsAsync<RefusalException>(() => MoveOf("b").RunAsync(TestContext.Current.CancellationToken));
        await MoveOf("a").RunAsync(TestContext.Current.CancellationToken);

        Assert.StartsWith("'A' can't be the name", invalid.Message);
        Assert.EndsWith("--machine b (earlier: a).", other.Message);
        Assert.Equal($"--cluster {MachineFolder.ClusterName}", string.Join(' ', _progress.Whole.OptionsToContinue!));
        Assert.EndsWith($"serves from etcd. To add machines:\nCommand: {OwnCommand.In(_machine.Layout, "machine invite")}", _progress.Printed);
    }

    [Fact]
    public void Only_an_endpoint_on_loopback_is_created_again_with_its_settings()
    {
        var files = new EndpointFiles(_machine.Layout);
        var endpoint = new EndpointRecord(EndpointRecord.CurrentFormat, "192.0.2.1", 4443, "xx-west-1", PlainHttp: false) { Names = "a.test,b.test" };
        files.CreateFolder();
        files.Write(endpoint);
        Assert.Empty(StoreMove.CommandsToMoveEndpoint(_machine.Layout, "192.0.2.2"));

        files.Write(endpoint with { Address = "127.0.0.100" });

        var create = OwnCommand.In(_machine.Layout, "endpoint enable");
        Assert.Equal(
            $"rm {files.Folder}/endpoint.json\n{create} --address 192.0.2.2 --port 4443 --region xx-west-1 --host-name a.test --host-name b.test",
            string.Join('\n', StoreMove.CommandsToMoveEndpoint(_machine.Layout, "192.0.2.2"))
        );
    }

    [Fact]
    public async Task Endpoint_moves_by_itself_only_with_tls_and_the_built_in_ca()
    {
        using var machine = new MachineFolder();
        var files = new EndpointFiles(machine.Layout);
        var endpoint = new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var address = HsmAddress.Choose(new HashSet<string>(), endpoint.Port);
        machine.AddMember($"{address}");
        var move = new StoreMove(machine.Layout, null, "a", new RecordedHsmCommands(), machine, TimeProvider.System).Procedure;

        Assert.Contains("move-endpoint", await move.ListPendingAsync());
        files.Write(endpoint with { PlainHttp = true });
        Assert.Equal("127.0.0.1 Warning Command Command", await MoveAsync());

        files.Write(endpoint);
        await File.WriteAllTextAsync(files.InstalledAuthority, files.ReadAuthority(), TestContext.Current.CancellationToken);
        Assert.Equal("127.0.0.1 Warning Command Command Warning", await MoveAsync());
        Assert.Contains($" --address {address} ", machine.Reports[2].Text);

        File.Delete(files.InstalledAuthority);
        using (var taken = new TcpListener(address, endpoint.Port))
        {
            taken.Start();
            Assert.Equal("127.0.0.1 Warning Command Command", await MoveAsync());
        }

        // A process that another test is just starting may hold the closed socket for a moment.
        await Waiting.UntilAsync(() => HsmAddress.FindBindError(address, endpoint.Port) is null);
        Assert.Equal($"{address} Done Line", await MoveAsync());

        async Task<string> MoveAsync()
        {
            machine.Reports.Clear();
            await move.RunStepAsync("move-endpoint");
            return $"{files.Read()!.Address} {string.Join(' ', machine.Reports.Select(report => report.Kind))}";
        }
    }

    [Fact]
    public async Task Move_deletes_only_the_database_of_the_named_cluster()
    {
        const string Other = "cluster-zzzzzzzzzzz";
        var (layout, cancel) = (_machine.Layout, TestContext.Current.CancellationToken);
        var own = layout.Store(_machine.Cluster.Id);
        _machine.Save(new DeployedCluster(Other, "FIPS", default));
        _machine.AddHsm(json: """{"store":"etcd://127.0.0.1:2379/cluster"}""");
        ReportingKms.WriteRecord(layout, MachineFolder.ClusterName);
        string[] databases = [own, new KmsFiles(layout).Store, layout.Store(_machine.Cluster.Id)];
        foreach (var database in databases)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(database)!);
            await File.WriteAllTextAsync(database, "", cancel);
        }

        var move = new StoreMove(layout, Other, "a", new RecordedHsmCommands(), _progress, new TestClock()).Procedure;
        await move.RunStepAsync("delete-sqlite");

        Assert.Equal((Other, $"--cluster {Other}"), (move.Cluster, string.Join(' ', move.OptionsToContinue!)));
        Assert.Equal("True True False", string.Join(' ', databases.Select(File.Exists)));
    }

    [Fact]
    public async Task Member_gets_the_name_of_the_machine_and_an_address_that_others_can_reach()
    {
        _machine.AddHsm(address: "192.0.2.7");

        await MoveOf("first").Procedure.RunStepAsync("stop");

        var member = MachineList.Find(_machine.Layout)!.Member;
        Assert.Equal("first 192.0.2.7 store move", $"{member.Name} {member.Address} {member.Transfer}");

        await MoveOf("first").Procedure.RunStepAsync("stop");
        Assert.Equal(member.Store, MachineList.Find(_machine.Layout)!.Member.Store);
    }

    private StoreMove MoveOf(string name) => new(_machine.Layout, null, name, new RecordedHsmCommands(), _progress, new TestClock());
}
