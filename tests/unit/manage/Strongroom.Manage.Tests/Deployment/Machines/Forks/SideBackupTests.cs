using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class SideBackupTests
{
    [Theory]
    [InlineData("head=3a keys/k=1a", true)]
    [InlineData("keys/k=1a", false)]
    public async Task Hsm_backs_up_the_side_with_its_kms_if_that_has_a_commit(string kms, bool withKms)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add();
        var regions = new RegionFiles(hsms.Layout);
        regions.Replace(BackupSite.Region, new(1, hsms.Folder.PathOf("repository")), Convert.ToHexStringLower(BackupSite.RegionKey), hasLogs: true);
        List<BackupCopyRequest> requests = [];
        hsm.On<BackupCopyRequest, BackupCopyReply>(request =>
        {
            requests.Add(request);
            return new();
        });
        var side = await StoredSide.WriteAsync(hsms.Folder.PathOf("side"), "head=5a objects/01=1a", kms);

        var name = await new SideBackup(hsms.Layout, hsms.Cluster).WriteAsync(side, "of-a", cancel);

        var asked = Assert.Single(requests);
        Assert.Matches($"^{MachineFolder.ClusterName}-fork-of-a-[0-9a-f]{{8}}[.]backup$", name);
        Assert.Equal((Path.Combine(hsms.Layout.Backups, name), side.Cluster, withKms ? side.Kms : ""), (asked.Path, asked.Store, asked.KmsStore));
        Assert.Contains(asked.Files, file => file.Path == regions.RecordFile(BackupSite.Region));
        Assert.True(Directory.Exists(hsms.Layout.Backups));
        Assert.Equal("key", await File.ReadAllTextAsync(new RootKeyCopies(hsms.Layout).FileOf(hsm.Name), cancel));
    }
}
