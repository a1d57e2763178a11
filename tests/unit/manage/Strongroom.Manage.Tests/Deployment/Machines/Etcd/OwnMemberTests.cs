using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Store;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class OwnMemberTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public OwnMemberTests()
    {
        _machine.AddMember();
        _machine.AddMemberData();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Join_makes_the_member_an_empty_learner(bool keepsData, int keptFolders)
    {
        using var etcd = new ScriptedMembers("silent leader voter");
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        var list = _machine.List;
        list.SaveAndTrust(etcd.All);

        await new OwnMember(_machine.Layout, list, new TestClock()).JoinAsync(etcd, etcd.All[0], etcd.All, Cancel, keepsData);

        Assert.Equal("b removes 1, b adds https://127.0.0.1:2380", string.Join(", ", etcd.Changes));
        Assert.Equal("b=https://127.0.0.2:2380,c=https://127.0.0.3:2380,a=https://127.0.0.1:2380", MachineList.Require(_machine.Layout).Member.Peers);
        Assert.Equal(keptFolders, Directory.GetDirectories(list.Files.Folder, "old-data-*").Length);
        Assert.Empty(list.Files.ListData());
        Assert.True(list.Files.CanStart("store"));
        Assert.True(list.Files.IsTrustLoaded);
        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs);
    }

    [Fact]
    public async Task Join_makes_the_supervisor_stop_the_member_before_its_data_is_deleted()
    {
        using var etcd = new ScriptedMembers("voter leader voter");
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        List<(bool HasPeers, bool HasData)> reloads = [];
        supervisor.Children = () =>
        {
            var list = MachineList.Require(_machine.Layout);
            reloads.Add((list.Member.Peers is not null, list.Data.HasDatabase));
            return [];
        };
        var member = new OwnMember(_machine.Layout, _machine.List, TimeProvider.System);

        await member.JoinAsync(etcd, etcd.All[0], etcd.All, Cancel);

        Assert.Equal((false, true), reloads[0]);
        Assert.Equal((true, false), reloads[^1]);
    }

    [Fact]
    public async Task Join_keeps_the_data_when_etcd_has_no_majority()
    {
        using var etcd = new ScriptedMembers("alone silent silent");
        var member = new OwnMember(_machine.Layout, _machine.List, new TestClock());

        await Assert.ThrowsAsync<StoreAwayException>(() => member.JoinAsync(etcd, etcd.All[0], etcd.All, Cancel));

        Assert.True(_machine.List.Data.HasDatabase);
        Assert.NotNull(MachineList.Require(_machine.Layout).Member.Peers);
    }

    [Theory]
    [InlineData("voter leader voter", false)]
    [InlineData("alone leader voter", true)]
    public async Task Restart_loads_the_trust_and_waits_for_a_leader(string states, bool isRefused)
    {
        using var etcd = new ScriptedMembers(states);
        var (list, clock) = (_machine.List, new TestClock());
        list.SaveAndTrust(etcd.All);
        list.Files.AppendToLog("the last line");
        Assert.False(list.Files.IsTrustLoaded);

        var restart = new OwnMember(_machine.Layout, list, clock).RestartAsync(etcd, Cancel);
        clock.Advance(TimeSpan.FromSeconds(61));
        var failure = await Record.ExceptionAsync(() => restart.WaitAsync(Waiting.Limit, Cancel));

        Assert.Equal(isRefused ? "the last line" : null, failure?.Message.Split('\n')[^1]);
        Assert.True(list.Files.IsTrustLoaded);
    }
}
