using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class EtcdFoldersTests : EmptyDeployment
{
    private const string Machine = $"clusters/{ClusterA}/machine";

    [Fact]
    public void User_can_change_only_the_data_and_read_only_admitted_files()
    {
        Guest.SkipWithoutAcls();
        var folders = new EtcdFolders(Layout, Guest.Id);
        Put($"{Machine}/member.key");
        Put($"{Machine}/other.key");

        folders.ShareSockets();
        folders.ShareData(At($"{Machine}/data-a"));

        Assert.Equal(["rwx", "rwx", "x", "x", "x", "", ""], Rights("etcd-user", $"{Machine}/data-a", Machine, $"clusters/{ClusterA}", "clusters", ".", "hsms"));
        folders.AllowReading(At($"{Machine}/member.key"));
        folders.AllowReading(Put("hsms/root.key"));
        Assert.Equal(["r", "", ""], Rights($"{Machine}/member.key", $"{Machine}/other.key", "hsms/root.key"));
    }

    [Fact]
    public void Sharing_does_not_bring_back_a_removed_deployment()
    {
        new EtcdFolders(new Layout(At("removed")), Guest.Id).ShareSockets();

        Assert.False(Has("removed"));
        Assert.Null(EtcdFolders.FindObstacle(new Layout(At("removed"))));
    }

    [Theory]
    [InlineData($"clusters/{ClusterB}", true)]
    [InlineData(Machine, true)]
    [InlineData($"{Machine}/data-a", true)]
    [InlineData($"{Machine}/data-a/member", false)]
    [InlineData("hsms/one", false)]
    public void Link_is_an_obstacle_unless_the_user_could_have_created_it(string link, bool isObstacle)
    {
        Guest.SkipWithoutAcls();
        Directory.CreateDirectory(Path.GetDirectoryName(At(link))!);
        Directory.CreateSymbolicLink(At(link), Layout.Customer);

        Assert.Equal(isObstacle ? $"{At(link)} is a link. Replace it by a bind mount" : null, EtcdFolders.FindObstacle(Layout));
    }

    private string[] Rights(params string[] paths) => Array.ConvertAll(paths, path => Guest.RightsOn(At(path)));
}
