using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class HsmStateFoldersTests : EmptyDeployment
{
    [Fact]
    public void Folder_is_a_draft_until_it_is_placed_and_marked_as_finished()
    {
        var folders = new HsmStateFolders(Layout);
        var placed = folders.PlaceDraft(folders.CreateDraft(First.Id), First.Id);
        Assert.True(HsmStateFolders.IsDraft(placed));

        HsmStateFolders.MarkFinished(placed);

        Assert.False(HsmStateFolders.IsDraft(placed));
        Assert.True(HsmStateFolders.IsDraft($"{placed}.abcdefghijk"));
        Assert.False(HsmStateFolders.IsDraft($"{placed}.copy"));
    }

    [Fact]
    public void DeleteUnfinished_deletes_only_that_hsm_and_can_be_repeated()
    {
        Put($"hsms/{HsmA}/hsm.json");
        Put($"hsms/{HsmB}/hsm.json");

        new HsmStateFolders(Layout).DeleteUnfinished(First.Id);
        new HsmStateFolders(Layout).DeleteUnfinished(First.Id);

        Assert.Equal(HsmB, Names("hsms"));
    }

    [Fact]
    public void Only_folders_with_settings_are_configured_and_Delete_removes_one()
    {
        var folders = new HsmStateFolders(Layout);
        Put($"hsms/{HsmA}/hsm.json");
        Put($"hsms/{HsmB}/audit/hsm.crt", "certificate");

        Assert.Equal(At($"hsms/{HsmA}"), Assert.Single(folders.ListConfigured()));
        Assert.Equal("certificate", folders.ReadAuditCertificate(Second.Id));
        Assert.False(HsmStateFolders.IsDraft(At("hsms/copy.abcdefghijk")) || HsmStateFolders.IsDraft(At($"hsms/{HsmA}.abcdefghijk.old")));

        folders.Delete(Second.Id);

        Assert.Equal((true, false), (folders.Contains(First.Id), folders.Contains(Second.Id)));
    }

    [Theory]
    [InlineData(UnfinishedCommand.ClusterCreate, UnfinishedCommand.HsmCreate, "creating-cluster")]
    [InlineData(UnfinishedCommand.HsmCreate, UnfinishedCommand.ClusterCreate, "joining-cluster")]
    public void Each_command_has_its_own_mark(UnfinishedCommand command, UnfinishedCommand other, string name)
    {
        var folders = new HsmStateFolders(Layout);
        HsmStateFolders.Mark(Directory.CreateDirectory(Layout.Hsm(First.Id)).FullName, command);
        File.SetLastWriteTimeUtc(At($"hsms/{HsmA}/{name}"), Now.UtcDateTime);

        folders.Unmark(First.Id, other);
        Assert.Equal((true, false), (folders.IsMarked(First.Id, command), folders.IsMarked(First.Id, other)));
        Assert.Equal(Now, folders.MarkedAt(First.Id, command));

        folders.Unmark(First.Id, command);
        Assert.False(folders.IsMarked(First.Id, command));
    }

    [Fact]
    public void Drafts_and_the_folder_of_the_cluster_are_private()
    {
        var folders = new HsmStateFolders(Layout);
        var (first, second) = (folders.CreateDraft(First.Id), folders.CreateDraft(First.Id));
        Directory.Delete(Layout.Cluster(Deployed.Id));

        HsmStateFolders.DeleteDraft(first);
        var placed = folders.PlaceDraft(second, First.Id);
        folders.PrepareStart(First.Id, Deployed.Id);

        Assert.Equal(placed, Assert.Single(folders.List()));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(placed));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.Cluster(Deployed.Id)));
    }
}
