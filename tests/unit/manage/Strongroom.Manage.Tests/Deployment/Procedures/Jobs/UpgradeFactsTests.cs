using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

[Collection(nameof(ScriptedClusters))]
public sealed class UpgradeFactsTests(TestHsm hsm)
{
    [Fact]
    public async Task Check_follows_the_version_and_the_state_of_the_running_hsm()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var installed = InstalledPrograms.Version;

        var facts = await UpgradeFacts.ReadAsync(own.Layout, own.Folder.Cluster, cancel);
        Assert.Equal((false, "", ""), (facts.NeedsPerson, facts.NonServingMembers, facts.MissingVoters));

        var earlier = await CheckAsync("0.11.0");
        Assert.Contains("Warning: Clients before 0.10.0", earlier);
        Assert.Contains("Line: A machine can go back to 0.11.0 without a restore", earlier);
        Assert.EndsWith($"Done: {TestHsm.Cluster} can be upgraded from 0.11.0 to {installed} after the steps above", earlier);
        Assert.EndsWith($"from {installed} to {installed}, without further steps on this machine", await CheckAsync(installed));
        Assert.Contains("runs 999.0.0, which is newer", (await Assert.ThrowsAsync<RefusalException>(() => CheckAsync("999.0.0"))).Message);

        own.Control.Enter(HsmState.Sealed);
        Assert.Contains("does not serve on this machine", (await Assert.ThrowsAsync<RefusalException>(() => CheckAsync(installed))).Message);

        async Task<string> CheckAsync(string running)
        {
            var progress = new ChosenSteps();
            own.Control.Report = own.Control.Report with { Version = running };
            await UpgradeCheck.RunAsync(own.Layout, own.Folder.Cluster, progress, cancel);
            return progress.Printed;
        }
    }

    [Fact]
    public async Task Check_starts_from_the_oldest_hsm_and_refuses_while_one_does_not_serve()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var added = own.Folder.AddHsm(address: $"{hsm.EndPoint.Address}");
        await File.WriteAllTextAsync(Path.Combine(own.Layout.Hsm(added.Id), "cluster.sealed"), "", cancel);
        var link = own.Layout.ControlSocket(added.Id);
        await using var second = new ScriptedHsmSocket(added, own.Folder.PathOf("second.sock"), link);
        second.Report = second.Report with { State = (ulong)HsmState.Failed, Version = "0.11.0" };
        var progress = new ChosenSteps();

        Assert.Equal($"The upgrade would wait, because {added.Hsm} does not serve.", await RefuseAsync());
        Assert.Contains("A machine can go back to 0.11.0", progress.Printed);

        second.Report = second.Report with { Version = "999.0.0" };
        Assert.Contains("runs 999.0.0, which is newer", await RefuseAsync());

        HsmRecord withShares = added with { RootOfTrust = "shares" };
        DeploymentFile.Change(own.Layout, all => all with { Hsms = [all.Hsms[0], withShares] });
        Assert.True((await UpgradeFacts.ReadAsync(own.Layout, own.Folder.Cluster, cancel)).NeedsPerson);

        async Task<string> RefuseAsync()
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => UpgradeCheck.RunAsync(own.Layout, own.Folder.Cluster, progress, cancel));
            return refusal.Message;
        }
    }
}
