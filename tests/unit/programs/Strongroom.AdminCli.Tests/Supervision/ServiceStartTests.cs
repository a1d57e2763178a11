using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Tests.Supervision;

public sealed class ServiceStartTests
{
    [Theory]
    [InlineData(HsmRunState.Down, 2, false, false, false)]
    [InlineData(HsmRunState.Down, 3, true, false, true)]
    [InlineData(HsmRunState.Starting, 3, false, true, false)]
    [InlineData(HsmRunState.Sealed, 1, true, false, false)]
    [InlineData(HsmRunState.Sealed, 1, true, true, true)]
    [InlineData(HsmRunState.Sealed, 1, false, false, true)]
    [InlineData(HsmRunState.Active, 1, true, false, true)]
    [InlineData(HsmRunState.Failed, 1, true, false, true)]
    public void Service_is_ready_when_waiting_can_not_help_an_hsm(HsmRunState state, int starts, bool hasPassphrase, bool wasRefused, bool expected) =>
        Assert.Equal(expected, ServiceStart.IsDoneWaiting(Hsm(state, "") with { Starts = starts }, hasPassphrase, wasRefused));

    [Theory]
    [InlineData(0, HsmRunState.Sealed, false)]
    [InlineData(1, HsmRunState.Sealed, true)]
    [InlineData(1, HsmRunState.Active, false)]
    [InlineData(3, HsmRunState.Active, true)]
    public void Only_a_wrong_passphrase_stays_a_fault_after_the_hsm_is_unsealed(int exitCode, HsmRunState state, bool expected) =>
        Assert.Equal(expected, ServiceStart.IsFault(exitCode, state));

    [Theory]
    [InlineData(HsmRunState.Sealed, "passphrase", false, 0, true)]
    [InlineData(HsmRunState.Active, "passphrase", false, 0, false)]
    [InlineData(HsmRunState.Active, "passphrase", true, 0, true)]
    [InlineData(HsmRunState.Active, "passphrase", false, 3, true)]
    [InlineData(HsmRunState.Active, "shares", true, 0, false)]
    [InlineData(HsmRunState.Down, "passphrase", true, 3, false)]
    public void Active_hsm_is_tried_after_a_new_root(HsmRunState state, string root, bool isNew, int last, bool tries)
    {
        var hsm = Hsm(state, "") with { RootOfTrust = root };

        Assert.Equal(tries, ServiceStart.NeedsAttempt(hsm, isNew, last));
    }

    [Theory]
    [InlineData(HsmRunState.Sealed, "why", true, "hsm is sealed and refused the service's passphrase")]
    [InlineData(HsmRunState.Sealed, "why", false, "hsm is sealed")]
    [InlineData(HsmRunState.Active, "why", true, "hsm is active")]
    [InlineData(HsmRunState.Down, "", false, "hsm is down")]
    [InlineData(HsmRunState.Down, "why", false, "hsm is down: why")]
    [InlineData(HsmRunState.Failed, "why", false, "hsm is failed: why")]
    public void Status_names_the_cause_of_a_failure(HsmRunState state, string cause, bool wasRefused, string expected) =>
        Assert.Equal(expected, ServiceStart.Describe(Hsm(state, cause), wasRefused));

    [Theory]
    [InlineData(200, "")]
    [InlineData(201, "…")]
    public void Long_cause_is_cut(int length, string ending) =>
        Assert.Equal($"hsm is down: {new string('a', 200)}{ending}", ServiceStart.Describe(Hsm(HsmRunState.Down, new('a', length)), wasRefused: false));

    [Fact]
    public void Next_attempt_waits_for_the_end_of_the_last_one_and_for_a_pause_or_a_restart()
    {
        var refused = new ServiceStart.Attempt(Task.FromResult(false), 7, new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1)), 10_000, IsRepeated: false);
        var running = refused with { Unsealed = new TaskCompletionSource<bool>().Task };

        Assert.False(refused.AllowsNext(7, 15_000));
        Assert.True(refused.AllowsNext(7, 15_001));
        Assert.True(refused.AllowsNext(8, 10_000));
        Assert.False(running.AllowsNext(8, 99_000));

        Assert.True(refused.WasRefusedBy(7));
        Assert.False(refused.WasRefusedBy(8));
        Assert.False(running.WasRefusedBy(7));
        Assert.True((running with { IsRepeated = true }).WasRefusedBy(7));
        Assert.False((refused with { Unsealed = Task.FromResult(true) }).WasRefusedBy(7));
    }

    private static HsmStatus Hsm(HsmRunState state, string cause) => new("hsm", "cluster", state, cause, "passphrase", "", null, true, 7, 1, 0, 0, 0, default!);
}
