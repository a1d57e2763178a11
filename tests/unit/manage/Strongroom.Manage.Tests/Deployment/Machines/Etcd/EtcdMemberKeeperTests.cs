using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

[Collection(nameof(ReplacedEtcd))]
public sealed class EtcdMemberKeeperTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose()
    {
        MemberView.Simulated = null;
        _machine.Dispose();
    }

    [Theory]
    [InlineData("leader voter voter", true, "a hands over to 2")]
    [InlineData("voter leader voter", true, "")]
    [InlineData("learner leader voter", true, "")]
    [InlineData("cut leader voter", false, "")]
    public async Task Keeper_notes_a_contact_only_with_a_majority_and_hands_over_at_its_end(string states, bool hasContact, string changes)
    {
        using var etcd = new ScriptedMembers(states);
        MemberView.Simulated = etcd;
        etcd.Change(0, status => status with { Version = new(3, 5, 26) });
        _machine.AddMember();
        _machine.List.SaveAndTrust(etcd.All);
        using var keeper = new EtcdMemberKeeper(_machine.Layout, NullLogger.Instance);
        using var stop = new CancellationTokenSource();

        var running = keeper.RunAsync(stop.Token);
        await Waiting.UntilAsync(() => running.IsCompleted || _machine.List.Files.ReadVersion() is not null);
        await stop.CancelAsync();
        await running;

        Assert.Equal(new Version(3, 5, 26), _machine.List.Files.ReadVersion()?.Version);
        Assert.Equal(hasContact, new LastContact(_machine.Layout, _machine.List).Time is not null);
        Assert.Equal(changes, string.Join(", ", etcd.Changes));
        Assert.False(keeper.IsBusy);
    }

    [Fact]
    public async Task Learner_that_still_names_a_leader_notes_no_time_when_no_voter_has_a_majority()
    {
        using var etcd = new ScriptedMembers("learner leader");
        MemberView.Simulated = etcd;
        etcd.CutOff.Add(etcd.All[1].EtcdAddress);
        _machine.AddMember();
        _machine.List.SaveAndTrust(etcd.All);
        using var keeper = new EtcdMemberKeeper(_machine.Layout, NullLogger.Instance);

        await keeper.KeepAsync(TestContext.Current.CancellationToken);

        Assert.Null(new LastContact(_machine.Layout, _machine.List).Time);

        // A member notes nothing during a recovery, during a join, or without a leader.
        etcd.CutOff.Clear();
        etcd.Change(0, status => status with { Version = new(3, 5, 26) });
        var usual = _machine.List.Member;
        foreach (var busy in new[] { usual with { IsRecovering = true }, usual with { Peers = null } })
        {
            _machine.ChangeMember(_ => busy);
            await AssertNotesNothingAsync();
        }

        _machine.ChangeMember(_ => usual);
        etcd.Change(0, status => status with { Leader = 0 });
        await AssertNotesNothingAsync();

        async Task AssertNotesNothingAsync()
        {
            File.Delete(Path.Combine(_machine.List.Files.Folder, "last-contact"));
            using var next = new EtcdMemberKeeper(_machine.Layout, NullLogger.Instance);
            await next.KeepAsync(TestContext.Current.CancellationToken);
            Assert.Null(_machine.List.Notes.ReadContact());
            Assert.Null(_machine.List.Files.ReadVersion());
        }
    }
}
