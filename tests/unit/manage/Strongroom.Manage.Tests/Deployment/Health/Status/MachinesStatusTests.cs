using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class MachinesStatusTests
{
    [Theory]
    [InlineData("leader", 0, "The loss of this machine stops the service.")]
    [InlineData("leader learner", 0, "Two machines don't survive the loss of m0. m1 would need `strongroom machine recover`")]
    [InlineData("learner leader", 0, "Two machines don't survive the loss of m1. m0 would need")]
    [InlineData("leader voter", 0, "The loss of either machine stops the service.")]
    [InlineData("leader voter voter", 1, "The service survives the loss of any one machine.")]
    [InlineData("leader voter voter voter voter", 2, "The service survives the loss of any 2 machines.")]
    [InlineData("leader voter -", 0, "One more failure stops the service.")]
    [InlineData("voter - -", -1, "The service is stopped here")]
    [InlineData("- learner", -1, "The service is stopped here")]
    public void Summary_says_what_the_deployment_survives(string members, int spare, string summary) =>
        Assert.StartsWith(summary, Status(members, spare, alarm: null).Summary, StringComparison.Ordinal);

    [Theory]
    [InlineData("leader learner", 0, null, true)]
    [InlineData("leader voter voter", 1, null, true)]
    [InlineData("leader voter voter", 1, "etcd has found a damaged member", false)]
    [InlineData("leader voter -", 0, null, false)]
    [InlineData("voter", -1, null, false)]
    public void Deployment_is_healthy_only_with_a_majority_and_without_trouble_or_alarm(string members, int spare, string? alarm, bool isHealthy) =>
        Assert.Equal(isHealthy, Status(members, spare, alarm).IsHealthy);

    private static MachinesStatus Status(string members, int spare, string? alarm) => MachinesStatus.Of([.. members.Split(' ').Select(Observe)], spare, alarm);

    private static ObservedMachine Observe(string store, int at) =>
        store == MachineStatus.Silent ? Healthy.Silent($"m{at}", PortState.Unreachable) : Healthy.Machine($"m{at}") with { Store = store };
}
