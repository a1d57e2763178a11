using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Setup;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup;

public sealed class OwnClusterTests
{
    [Theory]
    [InlineData(false, HsmRunState.Uninitialized, 1)]
    [InlineData(true, HsmRunState.Initialized, 1)]
    [InlineData(true, HsmRunState.Active, 1)]
    [InlineData(true, HsmRunState.Uninitialized, 2)]
    public async Task Cluster_is_not_deleted_when_somebody_may_have_used_it(bool isMarked, HsmRunState state, int hsms)
    {
        using var machine = new MachineFolder();
        for (var count = 0; count < hsms; count++)
        {
            machine.AddHsm();
        }

        new CustomerFolder(machine.Layout).MarkUnfinished(isMarked ? machine.Cluster : new("cluster-zzzzzzzzzzz", "FIPS", default));
        var own = new OwnCluster(machine.Layout, machine, new TestClock());

        Assert.False(await own.DeleteIfUnfinishedAsync(machine.Cluster, state, TestContext.Current.CancellationToken));
        Assert.Equal(hsms, DeploymentFile.Read(machine.Layout).Hsms.Length);
    }

    [Fact]
    public async Task Cluster_is_not_deleted_when_the_deployment_has_another_one()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        DeploymentFile.Change(machine.Layout, all => all with { Clusters = [.. all.Clusters, new("cluster-zzzzzzzzzzz", "FIPS", default)] });
        new CustomerFolder(machine.Layout).MarkUnfinished(machine.Cluster);
        var own = new OwnCluster(machine.Layout, machine, new TestClock());
        var cancel = TestContext.Current.CancellationToken;

        Assert.False(await own.DeleteIfUnfinishedAsync(machine.Cluster, HsmRunState.Uninitialized, cancel));
    }

    [Fact]
    public async Task Cluster_is_finished_when_its_activation_code_was_stored()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        var (folder, code) = (new CustomerFolder(machine.Layout), new ActivationCode(machine.Layout));
        folder.MarkUnfinished(machine.Cluster);
        code.Save("code");
        var own = new OwnCluster(machine.Layout, machine, new TestClock());

        Assert.False(await own.DeleteIfUnfinishedAsync(machine.Cluster, HsmRunState.Uninitialized, TestContext.Current.CancellationToken));
        Assert.Equal((false, true), (folder.IsUnfinished(machine.Cluster), code.IsSaved));
    }

    [Fact]
    public async Task Failed_creation_leaves_its_mark_and_no_code_of_an_earlier_cluster()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        var code = new ActivationCode(machine.Layout);
        Directory.CreateDirectory(machine.Layout.Customer);
        code.Save("earlier");

        Assert.NotNull(await Record.ExceptionAsync(() => new OwnCluster(machine.Layout, machine, new TestClock()).CreateAsync(machine.Cluster)));

        Assert.Equal((true, false), (new CustomerFolder(machine.Layout).IsUnfinished(machine.Cluster), code.IsSaved));
    }

    [Theory]
    [InlineData("certificate", "")]
    [InlineData("", "anchor")]
    public async Task Cluster_is_not_deleted_when_its_hsm_has_a_certificate_of_the_customer(string certificate, string anchor)
    {
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add();
        hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ =>
        {
            hsm.Stop();
            return new("", "", "", "", certificate, anchor);
        });
        new CustomerFolder(hsms.Layout).MarkUnfinished(hsms.Cluster);
        var own = new OwnCluster(hsms.Layout, hsms.Folder, new TestClock());

        Assert.False(await own.DeleteIfUnfinishedAsync(hsms.Cluster, HsmRunState.Uninitialized, TestContext.Current.CancellationToken));
        Assert.Single(DeploymentFile.Read(hsms.Layout).Hsms);
    }
}
