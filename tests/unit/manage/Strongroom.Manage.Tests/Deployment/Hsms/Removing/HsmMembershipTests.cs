using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Removing;

public sealed class HsmMembershipTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Remove_refuses_the_only_hsm()
    {
        var hsm = _machine.AddHsm();
        var membership = new HsmMembership(_machine.Layout, new TestClock());

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            membership.RemoveAsync(_machine.Cluster, hsm, [], TestContext.Current.CancellationToken)
        );

        Assert.Equal(Problem.LastHsm, refusal.Problem);
        Assert.Equal(hsm, Assert.Single(DeploymentFile.Read(_machine.Layout).Hsms));
    }

    [Theory]
    [InlineData(true, typeof(HsmRefusedException), "the cause")]
    [InlineData(false, typeof(RefusalException), "has no HSM " + ScriptedHsms.Remote)]
    public async Task Hsm_counts_as_unknown_only_when_the_cluster_does_not_list_it(bool isListed, Type failure, string cause)
    {
        await using var site = new ScriptedServingHsm();
        var own = new WireHsmPlace(site.Hsm.Name, $"{site.EndPoint.Address}", 2223, "a");
        WireHsmPlace[] places = isListed ? [own, own with { Hsm = ScriptedHsms.Remote }] : [own];
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply(places));
        site.Hsm.Refuse(Function.ReleaseHsm, Ckr.ArgumentsBad, "the cause");
        var membership = new HsmMembership(site.Layout, TimeProvider.System);

        var refusal = await Record.ExceptionAsync(() =>
            membership.RemoveRemoteAsync(site.Cluster, ScriptedHsms.Remote, null, [], TestContext.Current.CancellationToken)
        );

        Assert.Equal(failure, refusal?.GetType());
        Assert.Contains(cause, refusal!.Message);
    }

    [Fact]
    public async Task Repeated_removal_deletes_the_folder_of_an_hsm_that_the_cluster_has_forgotten()
    {
        await using var site = new ScriptedServingHsm();
        var (id, cancel) = (HsmId.Parse(ScriptedHsms.Remote), TestContext.Current.CancellationToken);
        Directory.CreateDirectory(site.Layout.Hsm(id));
        File.WriteAllText(site.Layout.HsmSettings(id), "{}");
        var own = new WireHsmPlace(site.Hsm.Name, $"{site.EndPoint.Address}", 2223, "a");
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([own]));
        site.Hsm.Refuse(Function.ReleaseHsm, Ckr.ArgumentsBad, "unknown");
        var membership = new HsmMembership(site.Layout, TimeProvider.System);

        await membership.RemoveRemoteAsync(site.Cluster, id.Value, null, [], cancel);

        Assert.False(Directory.Exists(site.Layout.Hsm(id)));
    }

    [Fact]
    public void Removal_warns_of_unsent_logs_only_when_the_cluster_has_receivers()
    {
        _machine.AddHsm();
        ReceiverBacklog.Report(_machine.Layout, MachineFolder.ClusterName, "b", _machine);
        _machine.AddHsm(json: """{"audit":{"forward":[{"name":"siem"}]}}""");
        _machine.AddHsm(json: """{"audit":{"forward":[{"name":"siem"},{"name":"archive"}]}}""");
        ReceiverBacklog.Report(_machine.Layout, "cluster-zzzzzzzzzzz", "b", _machine);
        Assert.Empty(_machine.Reports);

        ReceiverBacklog.Report(_machine.Layout, MachineFolder.ClusterName, "b", _machine);

        Assert.Contains("last records: siem, archive.", Assert.Single(_machine.Reports).Text);
        Assert.StartsWith("No other machine forwards the logs of b, ", _machine.Reports[0].Text);

        // A damaged file must not make a finished removal fail.
        _machine.AddHsm(json: "{");
        ReceiverBacklog.Report(_machine.Layout, MachineFolder.ClusterName, "b", _machine);
    }
}
