using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Machines.Forks;
using Strongroom.Store.Anchors;

namespace Strongroom.Manage.Tests.Deployment.Machines.Recovering;

public sealed class RecoveryLossBackupTests : IDisposable
{
    private readonly ForkedMachine _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(1, 9, 4, BackupSite.Cluster, false)]
    [InlineData(1, 10, 4, BackupSite.Cluster, true)]
    [InlineData(1, 9, 5, BackupSite.Cluster, true)]
    [InlineData(2, 1, 1, BackupSite.Cluster, true)]
    [InlineData(2, 1, 1, BackupSite.OtherCluster, false)]
    public async Task Recovery_is_refused_when_a_backup_of_the_cluster_is_newer(ulong epoch, ulong sequence, ulong ofKms, string cluster, bool isRefused)
    {
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(epoch, sequence, ofKms), Content = cluster });

        Assert.Equal(isRefused ? BackupSite.IdOf('b') : null, (await FindRefusalAsync())?.Split(' ')[0]);
        Assert.Null(await FindRefusalAsync(ignoresBackups: true));
        Assert.Equal(isRefused, HasWarned("has commits that are not in this machine's copy"));
    }

    [Fact]
    public async Task Recovery_ignores_a_broken_backup_but_not_a_broken_repository()
    {
        _machine.Site.Put(BackupSite.Entry('b'));
        File.Delete(_machine.Site.PathOf('b', ".backup"));
        Assert.Null(await FindRefusalAsync());

        var manifest = _machine.Site.PathOf('b', ".json");
        File.Delete(manifest);
        File.CreateSymbolicLink(manifest, "missing");
        Assert.StartsWith($"{BackupSite.IdOf('b')} may be newer than this machine's copy", await FindRefusalAsync());

        Directory.Delete(_machine.Site.Settings.Store, recursive: true);
        Assert.StartsWith("Cannot look for a newer backup", await FindRefusalAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(false)]
    public async Task Recovery_is_refused_in_a_fork_unless_this_machine_has_the_newer_side(bool? hasHistory)
    {
        _machine.Miss(WitnessedHead.Own);
        new ForkReport("1/9") { HasHistory = hasHistory }.Write(_machine.List);

        Assert.StartsWith("The store is forked, and a does not have the newer side.", await FindRefusalAsync());
    }

    [Theory]
    [InlineData("store.backup", 9, "backups/store.backup")]
    [InlineData(null, 8, "this machine has no backup of it")]
    public async Task Recovery_from_the_newer_side_says_where_the_other_side_is(string? backup, ulong sequence, string warning)
    {
        _machine.Miss(WitnessedHead.Own);
        new ForkReport("1/9") { HasHistory = true, StoreBackup = backup }.Write(_machine.List);

        Assert.Null(await FindRefusalAsync(sequence: sequence));

        Assert.True(HasWarned(warning));
        Assert.Equal(sequence < 9, HasWarned("lagged"));
        Assert.False(HasWarned("All writes since"));
    }

    [Theory]
    [InlineData("AAAA", false, false)]
    [InlineData("AAAA", true, true)]
    [InlineData(null, false, true)]
    public async Task Newer_backup_does_not_count_when_it_is_proven_to_be_of_the_other_side(string? proof, bool isMissing, bool isRefused)
    {
        _machine.Miss(WitnessedHead.Own, BackupSite.IdOf(isMissing ? 'b' : 'c'));
        new ForkReport("1/9") { HasHistory = true }.Write(_machine.List);
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(1, 20) { Proof = proof } });

        Assert.Equal(isRefused, await FindRefusalAsync() is not null);
    }

    [Fact]
    public async Task Newer_backup_with_a_proof_counts_when_there_is_no_fork()
    {
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(1, 20) { Proof = "AAAA" } });

        Assert.StartsWith(BackupSite.IdOf('b'), await FindRefusalAsync());
    }

    [Fact]
    public async Task Recovery_says_which_commits_are_lost_and_since_when()
    {
        var reached = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
        _machine.List.Notes.WriteContact(new(1, 12, 6), hasChanged: true, reached);

        Assert.Null(await FindRefusalAsync());

        Assert.True(HasWarned("ends at sequence 9 of the cluster and 4 of the KMS. This machine had seen 12 and 6."));
        Assert.True(HasWarned("by its clock, that was at 2026-01-02 03:04:05Z."));
    }

    [Fact]
    public async Task Refusal_names_the_repository_of_the_newer_backup_and_the_option_that_ignores_it()
    {
        _machine.Site.Put(BackupSite.Entry('b'));
        var loss = new RecoveryLoss(_machine.Layout, _machine.List, _machine.Site);

        var checking = loss.CheckAsync(new(1, 9), ignoresBackups: false, TestContext.Current.CancellationToken);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => checking);

        Assert.Contains(_machine.Site.Settings.Store, refusal.Remedy, StringComparison.Ordinal);
        Assert.EndsWith("add --ignore-newer-backup.", refusal.Remedy, StringComparison.Ordinal);
    }

    private bool HasWarned(string text) => _machine.Site.Output.Contains(text, StringComparison.Ordinal);

    private async Task<string?> FindRefusalAsync(bool ignoresBackups = false, ulong sequence = 9)
    {
        var loss = new RecoveryLoss(_machine.Layout, _machine.List, _machine.Site);
        var failure = await Record.ExceptionAsync(() => loss.CheckAsync(new(1, sequence, 4), ignoresBackups, TestContext.Current.CancellationToken));
        return failure is null ? null : Assert.IsType<RefusalException>(failure).Message;
    }
}
