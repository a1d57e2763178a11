using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Store.Anchors;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class ForkStatusTests : IDisposable
{
    private readonly ForkedMachine _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("backup-x", "--repository STORE --backup backup-x")]
    [InlineData("hsm-b", "If hsm-b uses another copy of the store")]
    [InlineData(WitnessedHead.Own, null)]
    public async Task Status_advises_by_the_witness_of_the_missing_head(string witness, string? step)
    {
        Assert.Empty(await ReadAsync());
        _machine.Miss(witness);

        var steps = string.Join('\n', (await ReadAsync()).SelectMany(status => status.Steps));

        Assert.Equal(step is null, steps is "");
        Assert.Contains(step ?? "", steps.Replace(_machine.Site.Settings.Store, "STORE", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Status_names_no_fork_during_a_recovery()
    {
        _machine.Miss("backup-x");
        DeploymentFile.Change(_machine.Layout, _machine.List.Cluster, Recover);

        Assert.Empty(await ReadAsync());
    }

    [Theory]
    [InlineData(false, false, null)]
    [InlineData(true, false, "the machine b has commits that the cluster's store lacks")]
    [InlineData(false, true, "on b, but the command has not finished")]
    public async Task Status_names_a_fork_that_only_another_machine_knows(bool hasFork, bool isAccepting, string? text)
    {
        var own = new MachineStatus("a", "a", "127.0.0.1", "leader", "active", "ok", null, null);
        var other = own with { Name = "b", Fork = hasFork ? new("head") : null, IsAccepting = isAccepting };

        var found = (await ReadAsync(new([own, other], 0, null, null))).SingleOrDefault();

        Assert.Equal(text is null, found is null);
        Assert.Contains(text ?? "", found?.Text ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_names_no_fork_on_a_removed_machine()
    {
        _machine.Miss("backup-x");

        Assert.Single(await ReadAsync(new([], 0, null, null)));
        Assert.Empty(await ReadAsync(MachinesStatus.OfRemoved(MachineFolder.Named('a'))));
    }

    [Fact]
    public async Task Status_names_the_fork_when_the_settings_of_the_repository_are_damaged()
    {
        var file = _machine.Site.Regions.RecordFile(BackupSite.Region);
        await File.WriteAllTextAsync(file, "damaged", TestContext.Current.CancellationToken);
        _machine.Miss("backup-x");

        var status = Assert.Single(await ReadAsync());

        Assert.Equal(_machine.Hsm.Cluster, status.Cluster);
        var options = $"--dir {_machine.Layout.Root}-restored --repository REPOSITORY --backup backup-x";
        Assert.Contains(options, string.Join('\n', status.Steps), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fork_of_a_machine_is_not_reported_for_a_cluster_with_another_store()
    {
        DeploymentFile.Change(_machine.Layout, _machine.List.Cluster, cluster => cluster with { Member = null });
        var row = new MachineStatus("b", "a", "127.0.0.2", "leader", "active", "ok", null, null);

        Assert.Empty(await ReadAsync(new([row with { Fork = new("head") }], 0, null, null)));
    }

    private static DeployedCluster Recover(DeployedCluster cluster) => cluster with { Member = cluster.Member! with { IsRecovering = true } };

    private Task<ForkStatus[]> ReadAsync() => ForkStatus.ReadAsync(_machine.Layout, null, TestContext.Current.CancellationToken);

    private Task<ForkStatus[]> ReadAsync(MachinesStatus machines) =>
        ForkStatus.ReadAsync(_machine.Layout, Task.FromResult(machines), TestContext.Current.CancellationToken);
}
