using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

[Collection(nameof(ReplacedEtcd))]
public sealed class JoinDialogueMemberTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly ScriptedMembers _etcd = new("leader");

    public JoinDialogueMemberTests() => MemberView.Simulated = _etcd;

    public void Dispose()
    {
        MemberView.Simulated = null;
        _etcd.Dispose();
        _machine.Dispose();
    }

    [Fact]
    public async Task Member_is_added_again_only_when_needed_and_gets_time_for_its_copy_before_the_join_gives_up()
    {
        var (address, clock) = (TestHsm.RandomLoopback(), new TestClock());
        var (key, certificate) = MemberFiles.GenerateIdentity("a", address);
        var request = Applicant.RequestTo(MachineFolder.ClusterName, "");
        var answer = new JoinAnswer("it copies") { Machines = [_etcd.All[0], request.Machine with { Store = "store" }], CopyTime = TimeSpan.FromMinutes(1) };
        await using var inviter = new ScriptedPort(address, MachinePort.Port, certificate, key);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        inviter.Answer = (200, JsonSerializer.Serialize(answer, JoinJson.Default.JoinAnswer));
        _machine.AddMember(Applicant.Address);
        _machine.ChangeMember(member => member with { Name = "new", Peers = null });
        _machine.List.Files.AppendToLog("no space left on device");
        var dialogue = new JoinDialogue(_machine.Layout, new MachinePort(address, MachinePort.PinOf(certificate)), _machine, clock);

        var joining = dialogue.RunAsync(request, waits: false, TestContext.Current.CancellationToken);
        Action[] setbacks =
        [
            () => _etcd.Listed.RemoveAll(member => member.IsLearner),
            () => _machine.ChangeMember(member => member with { Peers = null }),
            () => _machine.List.Files.SaveLoadedTrustHash("other certificates"),
        ];
        foreach (var setback in setbacks)
        {
            Assert.NotSame(joining, await Task.WhenAny(joining, clock.NextWaitAsync()));
            setback();
            clock.Advance(TimeSpan.FromSeconds(1));
        }

        foreach (var seconds in new[] { 177, 1 })
        {
            Assert.NotSame(joining, await Task.WhenAny(joining, clock.NextWaitAsync()));
            clock.Advance(TimeSpan.FromSeconds(seconds));
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => joining.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));

        Assert.StartsWith("new has not joined: its member of etcd has no disk space.", refusal.Message);
        Assert.StartsWith("Make room on this machine's disk. Then repeat", refusal.Remedy);
        var adds = $"a adds {request.Machine.PeerUrl}";
        Assert.Equal($"{adds}, {adds}, a removes 99, {adds}, a removes 99, {adds}", string.Join(", ", _etcd.Changes));
        Assert.Equal("a new", string.Join(' ', _machine.List.Known.Select(machine => machine.Name)));
    }
}
