using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineStateTests
{
    private static readonly MachineState Sound = new("0.9.0", "active", "ok", "", false, null, false);

    [Fact]
    public void Slow_machine_can_serve_and_a_late_hsm_does_not_lack_its_store()
    {
        var slow = Sound with { Apis = "failing", IsOnlySlow = true };
        MachineState[] states = [Sound, slow, slow with { IsOnlySlow = false }, slow with { Hsm = "sealed" }, slow with { IsHsmUnusable = true }];
        Assert.Equal("True True False False False", string.Join(' ', states.Select(state => state.CanServe)));

        var late = Sound with { Hsm = "no store" };
        states = [Sound, late, late with { Apis = "failing" }, late with { Faults = [] }];
        Assert.Equal("active, no answer, no store, no store", string.Join(", ", states.Select(state => state.HsmText)));
    }

    [Theory]
    [InlineData("active", "ok", false, true)]
    [InlineData("active", "none", false, true)]
    [InlineData("active", "failing", false, false)]
    [InlineData("active", "ok", true, false)]
    [InlineData("no store", "ok", false, false)]
    public void Machine_serves_when_its_hsm_and_its_servers_work(string hsm, string apis, bool isUnusable, bool expected) =>
        Assert.Equal(expected, (Sound with { Hsm = hsm, Apis = apis, IsHsmUnusable = isUnusable }).Serves);

    [Theory]
    [InlineData("active", true)]
    [InlineData("no store", true)]
    [InlineData("sealed", false)]
    [InlineData("no answer", false)]
    public void Machine_follows_the_records_while_its_hsm_is_unsealed(string hsm, bool expected) =>
        Assert.Equal(expected, (Sound with { Hsm = hsm }).FollowsRecords);

    [Fact]
    public void Faults_are_derived_only_when_the_machine_sends_no_codes()
    {
        Assert.Empty(Sound.ListFaults());
        Assert.Empty((Sound with { Hsm = "sealed", Faults = [] }).ListFaults());
        Assert.Equal(FindingKind.MachineFailing, FaultOf(Sound with { Faults = ["of-a-later-release"] }));
        Assert.Equal(FindingKind.DiskSlow, FaultOf(Sound with { Faults = ["disk-slow"] }));
        Assert.Equal(FindingKind.DiskFull, FaultOf(Sound with { IsDiskFull = true, Hsm = "sealed" }));
        Assert.Equal(FindingKind.HsmSealed, FaultOf(Sound with { Hsm = "sealed", Apis = "failing" }));
        Assert.Equal(FindingKind.MachineFailing, FaultOf(Sound with { Hsm = "no store" }));
        Assert.Equal(FindingKind.MachineFailing, FaultOf(Sound with { Apis = "failing", AreBackupsFailing = true }));
        Assert.Equal(FindingKind.BackupIncomplete, FaultOf(Sound with { AreBackupsFailing = true }));
    }

    private static FindingKind FaultOf(MachineState state) => Assert.Single(state.ListFaults());
}
