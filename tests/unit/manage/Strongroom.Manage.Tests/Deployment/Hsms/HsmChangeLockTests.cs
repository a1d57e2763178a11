using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;
using Strongroom.Deployment.Hsms.Removing;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmChangeLockTests
{
    [Theory]
    [InlineData("create")]
    [InlineData("enroll")]
    [InlineData("delete")]
    [InlineData("set root of trust")]
    public async Task Change_waits_while_another_command_changes_the_hsms(string change)
    {
        using var machine = new MachineFolder();
        var (layout, time, commands) = (machine.Layout, new TestClock(), new RecordedHsmCommands());
        var addition = new HsmAddition(layout, commands, machine, time);
        var wanted = new NewHsm(null, "a", "");
        var cancelled = new CancellationToken(canceled: true);
        using var otherCommand = await ChangeLock.TakeAsync(layout, time, TestContext.Current.CancellationToken);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(StartAsync);

        Assert.StartsWith("Another command is changing the HSMs", Assert.Single(machine.Reports).Text);

        Task StartAsync() =>
            change switch
            {
                "create" => addition.AddAsync(null, wanted, default, [], [], cancelled),
                "enroll" => addition.EnrollAsync(machine.Cluster.Id, null, () => wanted, null, cancelled),
                "delete" => new HsmRemoval(layout, machine, time).RunAsync(null, "hsm-a", null, [], cancelled),
                _ => new RootOfTrustChange(layout, commands, machine, time).RunAsync(null, null, [], cancelled),
            };
    }
}
