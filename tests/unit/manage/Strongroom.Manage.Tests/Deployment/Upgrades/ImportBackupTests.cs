using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Deployment.Upgrades;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Upgrades;

public sealed class ImportBackupTests : EmptyDeployment
{
    [Fact]
    public async Task Import_waits_and_keeps_the_old_files_while_no_backup_can_be_made()
    {
        Deploy();
        var earlier = new EarlierReleases(Layout);
        Assert.Null(await earlier.BackUpBeforeImportAsync(Deployed, Cancel));
        Put("endpoint/identities.sealed");

        var cause = await earlier.BackUpBeforeImportAsync(Deployed, Cancel);

        Assert.Contains("has no HSM", cause);
        Assert.Contains("has no HSM", await new KmsMachine(Layout, Deployed).BackUpAsync(Cancel));
        Assert.Equal(cause, await earlier.BackUpBeforeImportAsync(Deployed, Cancel));
        Assert.True(earlier.HasEndpointFiles);
    }

    [Fact]
    public async Task Failure_to_create_the_folder_is_reported_and_pauses_the_attempts()
    {
        Deploy();
        Put("endpoint/identities.sealed");
        Put(Layout.Backups);
        var earlier = new EarlierReleases(Layout);
        var start = TimeProvider.System.GetTimestamp();

        var cause = await earlier.BackUpBeforeImportAsync(Deployed, Cancel);
        File.Delete(Layout.Backups);
        var next = await earlier.BackUpBeforeImportAsync(Deployed, Cancel);

        Assert.Contains(Layout.Backups, cause);
        var mayHaveRetried = TimeProvider.System.GetElapsedTime(start) >= TimeSpan.FromSeconds(15);
        Assert.True(next == cause || mayHaveRetried, next);
        Assert.Contains("has no HSM", await new EarlierReleases(Layout).BackUpBeforeImportAsync(Deployed, Cancel));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.Backups));
    }
}
