using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsMaintenanceTests
{
    [Fact]
    public async Task Read_starts_the_servers_once_and_only_when_the_KMS_is_silent()
    {
        await using var machine = new ScriptedMachine();
        var time = new HurriedTime();
        var kms = new KmsMaintenance(machine.Layout, time);
        await kms.ReadAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, machine.Reloads);
        File.Delete(machine.Layout.KmsSocket);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => kms.ReadAsync(TestContext.Current.CancellationToken));

        Assert.Contains("do not answer", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, machine.Reloads);
        Assert.Equal(OwnCommand.In(machine.Layout, "up"), refusal.Remedy);
        Assert.Equal(63, time.GetTimestamp());
    }
}
