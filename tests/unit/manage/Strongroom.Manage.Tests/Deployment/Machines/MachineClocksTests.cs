using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineClocksTests
{
    [Fact]
    public void Each_zone_of_working_hsms_has_one_vote_and_a_fault_names_its_direction()
    {
        var clocks = MachineClocks.OfHsms([Probed("failing", "b", 50, "failure"), Probed("first", "b", 5, ""), Probed("second", "b", 9, "")]);

        Assert.Equal(2, clocks.Offsets.Count);
        Assert.Equal("its clock is 5 minutes ahead of that of this machine", clocks.DescribeFault("first"));
        Assert.Equal("its clock is 5 minutes behind that of first", clocks.DescribeFault(MachineClocks.Own));
        Assert.Null(clocks.DescribeFault("second"));
        Assert.Null(MachineClocks.OfHsms([Probed("near", "b", 2, "")]).DescribeFault("near"));

        static HsmDescription Probed(string name, string zone, int minutes, string failure) =>
            new(name, CloudHsmState.Active, "", "", zone) { Probe = new("", failure, TimeSpan.FromMinutes(minutes)) };
    }

    [Fact]
    public async Task Own_clock_counts_without_a_question_and_machines_that_leave_do_not()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a'), MachineFolder.Named('b') with { Stage = MachineStage.Leaving }]);

        var own = Assert.Single((await MachineClocks.ReadAsync(machine.List, TestContext.Current.CancellationToken)).Offsets);

        Assert.Equal(("a", TimeSpan.Zero), (own.Key, own.Value));
        Assert.Empty((await MachineClocks.ReadAsync(null, TestContext.Current.CancellationToken)).Offsets);
    }

    [Theory]
    [InlineData(new int[0], "", "", 0, 0)]
    [InlineData(new[] { 0 }, "", "", 0, 0)]
    [InlineData(new[] { 0, 1, -1 }, "", "", 0, 0)]
    [InlineData(new[] { 0, 300 }, "ab", "", 0, 300)]
    [InlineData(new[] { 0, 0, 300 }, "c", "c", 0, 0)]
    [InlineData(new[] { 0, -300, -300 }, "a", "a", -300, -300)]
    [InlineData(new[] { 0, 180, 180 }, "a", "a", 180, 180)]
    [InlineData(new[] { 0, 60, 120 }, "abc", "", 60, 60)]
    [InlineData(new[] { 5, 0, 3, 2 }, "ab", "", 2, 3)]
    [InlineData(new[] { 0, 0, 0, 60, 60 }, "de", "de", 0, 0)]
    public void Most_clocks_decide(int[] minutes, string named, string unready, int earliest, int latest)
    {
        var clocks = new MachineClocks(minutes.Index().ToDictionary(one => $"{(char)('a' + one.Index)}", one => TimeSpan.FromMinutes(one.Item)));

        Assert.Equal(named, string.Concat(clocks.Offsets.Keys.Where(name => clocks.DescribeFault(name) is not null)));
        Assert.Equal(unready, string.Concat(clocks.Offsets.Keys.Where(name => clocks.DescribeCertainFault(name) is not null)));
        Assert.Equal(((double)earliest, (double)latest), (clocks.Earliest.TotalMinutes, clocks.Latest.TotalMinutes));
    }

    [Theory]
    [InlineData(MachineStage.Member, 200, true)]
    [InlineData(MachineStage.Member, 503, false)]
    [InlineData(MachineStage.Joining, 200, false)]
    public async Task Other_clock_counts_when_a_member_tells_it(MachineStage stage, int status, bool counts)
    {
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var port = new ScriptedPort(address, MachinePort.Port, certificate, key);
        port.Answer = (status, $"\"{DateTimeOffset.UtcNow.AddHours(5):O}\"");
        var other = MachineFolder.Named('b') with { Address = $"{address}", Certificate = certificate, Stage = stage };
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a'), other]);

        var clocks = await MachineClocks.ReadAsync(machine.List, TestContext.Current.CancellationToken);

        Assert.Equal(counts, clocks.Offsets.ContainsKey("b"));
        Assert.Equal(counts ? 5 : 0, (int)Math.Round(clocks.Latest.TotalHours));
    }
}
