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
}
