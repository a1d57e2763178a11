using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Migrations;

public sealed class RestoreMarkersTests : EmptyDeployment
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public void Restore_of_an_earlier_release_enters_the_journal_unless_it_was_accepted(bool isLoaded, bool hasFingerprint, bool isListed)
    {
        Deploy(First);
        Put($"clusters/{ClusterA}/restore-options", "one.backup\0--without-kms");
        Put(isLoaded ? $"hsms/{HsmA}/cluster.sealed" : "other");
        Put(hasFingerprint ? $"clusters/{ClusterA}/restore-fingerprint" : "other", "print");
        var journal = new Journal(Layout);

        RestoreMarkers.MoveIntoJournal(Layout);

        var entry = journal.Find("restore", ClusterA);
        Assert.Equal(isListed, entry is not null);
        Assert.Equal(isListed && isLoaded, entry is { IsPaused: true });
        Assert.Equal(hasFingerprint ? new LoadedBackup("print", true, false) : null, entry?.Backup);
        Assert.Equal("", Names($"clusters/{ClusterA}"));
    }

    [Fact]
    public void Restore_keeps_its_options_and_is_not_loaded_by_an_hsm_of_another_cluster()
    {
        Deploy(First with { Cluster = ClusterB });
        Put($"hsms/{HsmA}/cluster.sealed");
        Put($"clusters/{ClusterA}/restore-options", "one.backup\0--without-region-store");
        Put($"clusters/{ClusterA}/restore-fingerprint", "print");

        RestoreMarkers.MoveIntoJournal(Layout);

        var entry = Assert.Single(new Journal(Layout).Read());
        Assert.Equal(["one.backup", "--without-region-store"], entry.Options);
        Assert.Equal(new LoadedBackup("print", false, true), entry.Backup);
        Assert.False(entry.IsPaused);
    }
}
