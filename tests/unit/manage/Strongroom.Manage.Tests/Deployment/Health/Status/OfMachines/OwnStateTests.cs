using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status.OfMachines;

public sealed class OwnStateTests
{
    private static readonly MachineState Working = Healthy.Machine("a").State!;

    [Theory]
    [InlineData(HsmRunState.Active, "", MachineState.Active)]
    [InlineData(HsmRunState.Active, "etcd does not answer", MachineState.WithoutStore)]
    [InlineData(HsmRunState.Sealed, "", "sealed")]
    public void Report_shows_the_HSM_that_does_not_serve(HsmRunState state, string cause, string shown)
    {
        HsmStatus[] hsms = [Healthy.Hsm, Healthy.Hsm with { State = state, Cause = cause }];
        Assert.Equal(shown, OwnState.ApplyFindings(Working, hsms, new([])).Hsm);
    }

    [Theory]
    [InlineData("server-failing", "ok", MachineState.Failing)]
    [InlineData("endpoint-on-loopback", "ok", MachineState.Failing)]
    [InlineData("clock-wrong", "ok", MachineState.Failing)]
    [InlineData("few-approvers", MachineState.Failing, "ok")]
    [InlineData("server-failing", MachineState.NoApis, MachineState.NoApis)]
    public void APIs_fail_when_a_finding_stops_their_calls(string code, string before, string after)
    {
        var findings = new FindingList([new(FindingKind.Find(code)!, "subject", "text")]);
        Assert.Equal(after, OwnState.ApplyFindings(Working with { Apis = before }, [], findings).Apis);
    }

    [Theory]
    [InlineData("disk-slow too-slow", true)]
    [InlineData("disk-slow too-slow kms-failing", false)]
    [InlineData("disk-slow too-slow hsm-without-store", false)]
    [InlineData("server-failing", false)]
    public void Machine_can_serve_if_it_only_leaves_the_calls_to_a_faster_one(string codes, bool canServe)
    {
        var state = OwnState.ApplyFindings(Working, [], new(codes.Split(' ').Select(code => new Finding(FindingKind.Find(code)!, "subject", "text"))));
        Assert.Equal((false, canServe), (state.Serves, state.CanServe));
    }

    [Theory]
    [InlineData(null, "hsm-sealed")]
    [InlineData("b", "")]
    public void Report_has_only_the_faults_of_this_machine(string? machine, string faults)
    {
        var fault = new Finding(FindingKind.HsmSealed, "one", "text") { Machine = machine };
        var findings = new FindingList([fault, fault with { Subject = "two" }, new(FindingKind.FewApprovers, "", "")]);

        var state = OwnState.ApplyFindings(Working, [], findings);

        Assert.Equal((faults, machine is null), (string.Join(' ', state.Faults!), state.IsHsmUnusable));
    }

    [Theory]
    [InlineData(true, MachineState.NoAnswer)]
    [InlineData(false, "down")]
    public void Report_tells_a_silent_HSM_from_one_that_has_ended(bool isSilent, string shown) =>
        Assert.Equal(shown, OwnState.ApplyFindings(Working, [Healthy.Hsm with { State = HsmRunState.Down, IsSilent = isSilent }], new([])).Hsm);

    [Fact]
    public void Only_the_own_row_follows_the_findings()
    {
        var own = Healthy.Hsm with { Hsm = "hsm-a", State = HsmRunState.Sealed };
        var status = Healthy.Status with { Hsms = [Healthy.Hsm with { State = HsmRunState.Down }, own] };

        var machines = status.AgreeingWith(new([new(FindingKind.HsmSealed, own.Hsm, "text")])).Machines!;

        Assert.Equal("sealed active active", string.Join(' ', machines.Machines.Select(row => row.Hsm)));
        Assert.False(machines.IsHealthy);
    }
}
