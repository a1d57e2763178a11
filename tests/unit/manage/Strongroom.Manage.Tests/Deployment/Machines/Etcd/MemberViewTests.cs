using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Store;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class MemberViewTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("leader", "a", 1, 0, "a", "a")]
    [InlineData("leader learner", "a", 1, 0, "a", "ab")]
    [InlineData("leader voter", "a", 2, 0, "ab", "ab")]
    [InlineData("voter voter leader", "c", 3, 1, "abc", "abc")]
    [InlineData("leader voter silent", "a", 3, 0, "ab", "ab")]
    [InlineData("leader voter alone", "a", 3, 0, "ab", "ab")]
    [InlineData("leader voter behind", "a", 3, 1, "abc", "ab")]
    [InlineData("leader voter voter voter", "a", 4, 1, "abcd", "abcd")]
    [InlineData("leader voter voter voter voter", "a", 5, 2, "abcde", "abcde")]
    [InlineData("alone silent silent", null, 0, -1, "", "")]
    public async Task View_counts_only_members_that_work(string states, string? asked, int voters, int spare, string voting, string caughtUp)
    {
        using var etcd = new ScriptedMembers(states);

        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);

        Assert.Equal(asked, Array.Find(etcd.All, machine => machine.EtcdAddress == view.Voter)?.Name);
        Assert.Equal((voters, spare), (view.Voters, view.Spare));
        Assert.Equal(voting, string.Concat(etcd.All.Where(view.IsVoting).Select(machine => machine.Name)));
        Assert.Equal(caughtUp, string.Concat(etcd.All.Where(view.HasCaughtUp).Select(machine => machine.Name)));
    }

    [Fact]
    public async Task Read_asks_the_next_voter_when_the_leader_is_cut_off()
    {
        using var etcd = new ScriptedMembers("leader learner voter");
        etcd.CutOff.Add(etcd.All[0].EtcdAddress);
        Assert.Equal(etcd.All[2].EtcdAddress, (await MemberView.ReadAsync(etcd, etcd.All, Cancel)).RequireVoter());

        etcd.CutOff.Add(etcd.All[2].EtcdAddress);
        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);
        Assert.Throws<StoreAwayException>(view.RequireVoter);
        Assert.Equal(3, view.Answers.Count);
    }

    [Fact]
    public async Task Read_ignores_a_machine_that_is_leaving()
    {
        using var etcd = new ScriptedMembers("leader voter voter");
        etcd.All[1] = etcd.All[1] with { Stage = MachineStage.Leaving };
        etcd.All[2] = etcd.All[2] with { Stage = MachineStage.Joining };

        Assert.Equal("ac", string.Concat((await MemberView.ReadAsync(etcd, etcd.All, Cancel)).Answers.Keys.Order()));
    }

    [Theory]
    [InlineData(4000, 2, true)]
    [InlineData(3999, 2, false)]
    [InlineData(5000, 7, false)]
    public async Task Member_has_caught_up_when_it_is_near_the_leader_under_its_listed_id(int applied, int id, bool expected)
    {
        using var etcd = new ScriptedMembers("leader learner");
        etcd.Change(1, status => status with { Applied = (ulong)applied, Id = (ulong)id });

        Assert.Equal(expected, (await MemberView.ReadAsync(etcd, etcd.All, Cancel)).HasCaughtUp(etcd.All[1]));
    }

    [Fact]
    public async Task Copy_time_follows_the_largest_database()
    {
        using var etcd = new ScriptedMembers("leader voter");
        etcd.Change(1, status => status with { Bytes = 120 << 20 });

        Assert.Equal(TimeSpan.FromMinutes(1), (await MemberView.ReadAsync(etcd, etcd.All, Cancel)).CopyTime);
    }

    [Theory]
    [InlineData("leader voter voter", "a hands over to 2")]
    [InlineData("leader learner alone voter", "a hands over to 4")]
    [InlineData("leader learner", "")]
    [InlineData("voter leader voter", "")]
    public async Task HandOver_moves_only_the_own_lead_to_a_working_voter(string states, string expected)
    {
        using var etcd = new ScriptedMembers(states);

        await (await MemberView.ReadAsync(etcd, etcd.All, Cancel)).HandOverLeadAsync(etcd, etcd.All[0], Cancel);

        Assert.Equal(expected, string.Join(", ", etcd.Changes));
    }

    [Fact]
    public async Task HandOver_goes_to_the_first_candidate_that_can_lead_and_survives_a_refusal()
    {
        using var etcd = new ScriptedMembers("leader behind learner voter");
        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);

        await view.HandOverLeadAsync(etcd, etcd.All[0], Cancel, view.FindSuccessor(etcd.All[1..]));
        etcd.CutOff.Add(etcd.All[0].EtcdAddress);
        await view.HandOverLeadAsync(etcd, etcd.All[0], Cancel);

        Assert.Equal("a hands over to 4", Assert.Single(etcd.Changes));
        Assert.Null(view.FindSuccessor(etcd.All[1..3]));
    }

    [Theory]
    [InlineData("leader voter voter", "a hands over to 2, b removes 1", false)]
    [InlineData("silent learner leader voter", "c removes 1", false)]
    [InlineData("unlisted leader", "", false)]
    [InlineData("leader learner", "", true)]
    [InlineData("alone alone silent", "", true)]
    public async Task Remove_goes_through_another_voter(string states, string expected, bool isRefused)
    {
        using var etcd = new ScriptedMembers(states);
        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);

        var failure = await Record.ExceptionAsync(() => view.RemoveAsync(etcd, etcd.All[0], etcd.All, Cancel));

        Assert.Equal(isRefused ? typeof(StoreAwayException) : null, failure?.GetType());
        Assert.Equal(expected, string.Join(", ", etcd.Changes));
    }

    [Theory]
    [InlineData("leader voter voter", "abc")]
    [InlineData("leader voter silent", "c")]
    [InlineData("leader learner", "b")]
    [InlineData("alone silent silent", "")]
    public async Task Machine_can_be_spared_only_when_the_other_voters_are_a_majority(string states, string spared)
    {
        using var etcd = new ScriptedMembers(states);
        var view = await MemberView.ReadAsync(etcd, etcd.All, Cancel);

        Assert.Equal(spared, string.Concat(etcd.All.Where(view.HasMajorityWithout).Select(machine => machine.Name)));
    }
}
