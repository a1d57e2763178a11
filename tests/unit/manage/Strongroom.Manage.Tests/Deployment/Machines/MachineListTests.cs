using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineListTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Require_refuses_a_deployment_without_a_member_or_during_a_copy()
    {
        _machine.Save(_machine.Cluster);
        Assert.Contains("store move", Assert.Throws<RefusalException>(() => MachineList.Require(_machine.Layout)).Remedy);

        _machine.AddMember();
        Assert.Equal("a", MachineList.Require(_machine.Layout).Member.Name);

        _machine.ChangeMember(member => member with { Transfer = "machine recover" });
        Assert.Contains("machine recover", Assert.Throws<RefusalException>(() => MachineList.Require(_machine.Layout)).Remedy);
        Assert.NotNull(MachineList.Find(_machine.Layout));
    }

    [Fact]
    public void Keep_trusts_all_but_leaving_machines_in_the_order_of_their_names()
    {
        _machine.AddMember();

        _machine.List.SaveAndTrust([
            MachineFolder.Named('c') with
            {
                Stage = MachineStage.Joining,
            },
            MachineFolder.Named('b') with
            {
                Stage = MachineStage.Leaving,
            },
            MachineFolder.Named('a'),
        ]);

        Assert.Equal("<a><c>", _machine.List.Files.ReadTrusted());
        Assert.Equal(3, _machine.List.Known.Length);
    }

    [Fact]
    public void Known_machines_are_forgotten_when_the_member_gets_another_store()
    {
        _machine.AddMember();
        _machine.List.SaveAndTrust([MachineFolder.Named('a'), MachineFolder.Named('b') with { Store = "next" }]);
        Assert.Equal("a", Assert.Single(_machine.List.Known).Name);

        _machine.ChangeMember(member => member with { Store = "next" });
        Assert.Equal("b", Assert.Single(_machine.List.Known).Name);
    }

    [Fact]
    public void Location_names_the_own_member_first()
    {
        _machine.AddMember();
        var files = _machine.List.Files;

        var access = EtcdAccess.Parse(_machine.List.StoreLocationWith([MachineFolder.Named('c')]))!;

        Assert.Equal("127.0.0.1:2379 127.0.0.3:2379", string.Join(' ', access.Endpoints));
        Assert.Equal((files.Trusted, files.Certificate, files.Key), (access.Ca, access.Certificate, access.Key));
    }

    [Theory]
    [InlineData(MachineStage.Member, "b c", true)]
    [InlineData(MachineStage.Joining, "b", false)]
    [InlineData(MachineStage.Leaving, "b", false)]
    public void Machines_that_join_or_leave_are_not_members(MachineStage stage, string others, bool areThree)
    {
        _machine.AddMember();
        var list = _machine.List;
        var third = MachineFolder.Named('c') with { Stage = stage };
        list.SaveAndTrust([MachineFolder.Named('b'), MachineFolder.Named('a'), third]);

        Assert.Equal(others, string.Join(' ', list.OtherMembers.Select(machine => machine.Name)));
        Assert.Equal(areThree, list.HasThreeMachines);
        Assert.Equal("a", list.Own?.Name);
    }

    [Fact]
    public void Fork_is_open_until_its_side_is_abandoned()
    {
        _machine.AddMember();
        Assert.Null(ForkReport.FindOpen(_machine.List));

        var report = new ForkReport("1/9").Write(_machine.List);
        Assert.Equal(report, ForkReport.FindOpen(_machine.List));

        (report with { IsAbandoned = true }).Write(_machine.List);
        Assert.Null(ForkReport.FindOpen(_machine.List));
    }

    [Fact]
    public async Task Change_affects_neither_former_machines_nor_a_later_machine_of_the_same_name()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        hsms.Add();
        hsms.Store(hsms.Stored.With(Machine.Kind, MachineFolder.Named('d') with { Store = "old" }));
        var list = hsms.Folder.List;
        var earlier = MachineFolder.Named('b') with { Certificate = "<earlier>" };

        list.Change(_ => "cba".Select(MachineFolder.Named));
        list.Change(earlier, machine => machine with { Stage = MachineStage.Leaving });
        list.Delete(earlier);
        list.Delete(MachineFolder.Named('c'));

        Assert.Equal("a Member, b Member", string.Join(", ", list.Read().Select(one => $"{one.Name} {one.Stage}")));
        Assert.Equal("d", Assert.Single(list.ReadFormer()).Name);
        Assert.Equal("a b", string.Join(' ', list.TryRead()!.Select(one => one.Name)));
    }
}
