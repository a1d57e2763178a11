using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;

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

        _machine.List.Keep([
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
        _machine.List.Keep([MachineFolder.Named('a'), MachineFolder.Named('b') with { Store = "next" }]);
        Assert.Equal("a", Assert.Single(_machine.List.Known).Name);

        _machine.ChangeMember(member => member with { Store = "next" });
        Assert.Equal("b", Assert.Single(_machine.List.Known).Name);
    }

    [Fact]
    public void Location_names_the_own_member_first()
    {
        _machine.AddMember();
        var files = _machine.List.Files;

        var access = EtcdAccess.Parse(_machine.List.LocationWith([MachineFolder.Named('c')]))!;

        Assert.Equal("127.0.0.1:2379 127.0.0.3:2379", string.Join(' ', access.Endpoints));
        Assert.Equal((files.Trusted, files.Certificate, files.Key), (access.Ca, access.Certificate, access.Key));
    }
}
