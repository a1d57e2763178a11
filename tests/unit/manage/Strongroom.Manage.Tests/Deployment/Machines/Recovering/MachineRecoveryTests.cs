using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Recovering;

namespace Strongroom.Manage.Tests.Deployment.Machines.Recovering;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineRecoveryTests(TestHsm hsm)
{
    [Theory]
    [InlineData("alone silent silent", "", "c b", null)]
    [InlineData("alone silent silent", "", "b", "Make sure that b and c can't start again")]
    [InlineData("alone silent silent", "", "a b c", "Make sure that b and c can't start again")]
    [InlineData("alone silent silent", "c", "b c", "c still answers")]
    [InlineData("alone alone silent", "", "b c", "b still answers")]
    [InlineData("leader voter silent", "", "b c", "etcd still has a majority")]
    [InlineData("alone", "", "b", "This is the only machine")]
    public async Task Recovery_begins_only_when_all_other_machines_are_off_and_named(string states, string answering, string lost, string? cause)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        Array.ForEach(cluster.All, machine => cluster.Report(machine.Name, machine.Name == answering ? ScriptedCluster.Serving : null));

        var refusal = await FindRefusalAsync(cluster, lost);

        Assert.Equal(cause is null, refusal is null);
        Assert.Contains(cause ?? "", refusal ?? "");
    }

    [Fact]
    public async Task Recovery_ignores_a_leaving_machine_but_needs_the_database_and_the_list_of_machines()
    {
        await using var cluster = new ScriptedCluster(hsm, "alone silent silent");
        cluster.List.SaveAndTrust([cluster.All[0], cluster.All[1], cluster.All[2] with { Stage = MachineStage.Leaving }]);
        cluster.Report("b", null);
        Assert.Null(await FindRefusalAsync(cluster, "b"));

        // A sparse file takes no room itself.
        using (var database = File.OpenHandle(cluster.List.Data.Database, FileMode.Open, FileAccess.Write))
        {
            RandomAccess.SetLength(database, new DriveInfo(cluster.List.Files.Folder).AvailableFreeSpace);
        }

        Assert.Contains("but a copy of the store needs", await FindRefusalAsync(cluster, "b"));

        File.Delete(cluster.List.Data.Database);
        Assert.StartsWith("This machine has no copy of the store", await FindRefusalAsync(cluster, "b"));

        File.Delete(cluster.List.Notes.MachinesFile);
        Assert.StartsWith("Cannot check that the other machines are off", await FindRefusalAsync(cluster, "b"));

        cluster.Folder.ChangeMember(member => member with { Address = "192.0.2.1" });
        Assert.StartsWith("This machine no longer has its address 192.0.2.1.", await FindRefusalAsync(cluster, "b"));
    }

    private static async Task<string?> FindRefusalAsync(ScriptedCluster cluster, string lost)
    {
        Assert.SkipWhen((SystemPrograms.Find("etcdutl") ?? SystemPrograms.Find("etcdctl")) is null, "A recovery needs etcdutl or etcdctl.");
        var recovery = new MachineRecovery(cluster.Layout, lost.Split(' '), new RecordedHsmCommands(), () => [], cluster.Folder, new TestClock());
        var failure = await Record.ExceptionAsync(() => recovery.Procedure.Steps[0].Run(TestContext.Current.CancellationToken));
        return failure is null ? null : Assert.IsType<RefusalException>(failure).Message;
    }
}
