using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Changing;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint.Changing;

public sealed class EndpointStartTests
{
    [Theory]
    [InlineData(ChildState.Running, "", "clients reach it at", 0)]
    [InlineData(ChildState.Waiting, "the port is in use", ": the port is in use", 0)]
    [InlineData(ChildState.Waiting, "", "is not served yet", 63)]
    public async Task Wait_lasts_only_while_the_endpoint_names_no_cause(ChildState state, string cause, string printed, long seconds)
    {
        await using var machine = new ScriptedMachine();
        var time = new HurriedTime();
        machine.AddEndpoint();
        machine.Servers = [new(ChildReport.EndpointName, state, 2, 1, cause)];

        await EndpointStart.WaitAsync(machine.Layout, machine, time, TestContext.Current.CancellationToken);

        Assert.Contains(printed, machine.Printed, StringComparison.Ordinal);
        Assert.Equal(seconds, time.GetTimestamp());
    }

    [Fact]
    public async Task Wait_is_skipped_without_an_endpoint_and_lasts_while_it_awaits_its_certificate()
    {
        await using var machine = new ScriptedMachine();
        var time = new HurriedTime();
        await EndpointStart.WaitAsync(machine.Layout, machine, time, TestContext.Current.CancellationToken);
        Assert.Equal(("", 0L), (machine.Printed, time.GetTimestamp()));

        machine.AddEndpoint();
        machine.Files.Write(machine.Files.Read()! with { AwaitsCertificate = true });
        machine.Servers = [new(ChildReport.KmsName, ChildState.Running, 2, 1, "")];
        await EndpointStart.WaitAsync(machine.Layout, machine, time, TestContext.Current.CancellationToken);

        Assert.Contains("is not served yet", machine.Printed, StringComparison.Ordinal);
    }
}
