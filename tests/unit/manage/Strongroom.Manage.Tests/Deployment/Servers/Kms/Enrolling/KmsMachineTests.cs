using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms.Enrolling;

public sealed class KmsMachineTests
{
    [Fact]
    public async Task Servers_come_from_the_first_HSM_that_answers_and_knows_some()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add().Stop();
        hsms.Add().Refuse(Function.GetHsmReport, Ckr.DeviceError, "it fails");
        hsms.Add();
        var knowing = hsms.Add();
        knowing.Report = knowing.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-a"] = 0, ["kms-b"] = 7 },
            },
        };
        var machine = new KmsMachine(hsms.Layout, hsms.Cluster);

        // On a busy machine, an answer can miss the short deadline.
        var servers = await Waiting.ForAsync(() => machine.ListServersAsync(TestContext.Current.CancellationToken), found => found is not null);

        Assert.Equal("kms-a kms-b", string.Join(' ', servers!.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Machine_knows_its_cluster_and_the_other_machines_but_no_servers_while_no_HSM_lists_any()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add();
        var machine = new KmsMachine(hsms.Layout, hsms.Cluster);
        Assert.False(machine.HasOtherMachines);
        Assert.Null(await machine.ListServersAsync(TestContext.Current.CancellationToken));

        hsms.AddRemote();

        Assert.Equal((hsms.Cluster.Cluster, true), (machine.Cluster, machine.HasOtherMachines));
    }
}
