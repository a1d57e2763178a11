using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Manage.Tests.Deployment.Backups.Checks;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class SlowChecksTests : CheckedSite
{
    [Theory]
    [InlineData(BackupProblemKind.Overdue, true)]
    [InlineData(BackupProblemKind.NotStored, false)]
    public async Task Newest_backup_is_read_back_unless_the_repository_is_away(BackupProblemKind problem, bool isRead)
    {
        Site.List(Site.Put(Entry('a')));
        Site.FlipBit('a');
        var status = new DeploymentStatus(Site.Layout.Root, 1, [])
        {
            AreServersSilent = true,
            Backups = [new(Cluster, Region, null, null, [new(problem, "", true)])],
        };

        var findings = await FileChecks.RunSlowAsync(Site.Layout, status, Now, Cancel);

        Assert.Equal(isRead, findings.Any(finding => finding.Kind == FindingKind.BackupLost));
    }
}
